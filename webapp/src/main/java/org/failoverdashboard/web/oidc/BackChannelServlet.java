package org.failoverdashboard.web.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.oauth2.sdk.id.Subject;
import com.nimbusds.openid.connect.sdk.claims.LogoutTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.claims.SessionID;
import jakarta.inject.Inject;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.text.ParseException;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.access.api.Sessions;
import org.failoverdashboard.access.api.Sessions.ProviderLogout;
import org.failoverdashboard.regions.api.ControlDatabaseException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.web.company.RefusedException;
import org.failoverdashboard.web.company.SignInRefusal;
import org.failoverdashboard.web.oidc.Oidc.Ready;
import org.failoverdashboard.web.security.AccessEvents;
import org.jspecify.annotations.Nullable;

/**
 * Receives logout requests from the identity provider (OpenID Connect Back-Channel Logout 1.0).
 * Only the provider's signature authenticates them. Repeated requests are harmless.
 */
@WebServlet("/oidc/back-channel-logout")
public class BackChannelServlet extends HttpServlet {
  private static final long serialVersionUID = 1;

  @Inject private transient Oidc oidc;
  @Inject private transient Sessions sessions;
  @Inject private transient ProviderRefusals refusals;
  @Inject private transient AccessEvents events;

  @Override
  protected void doPost(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    Optional<Ready> ready = oidc.ready();
    if (ready.isEmpty()) {
      response.sendError(HttpServletResponse.SC_NOT_FOUND);
      return;
    }
    String issuer = ready.get().settings().issuer();
    try {
      ProviderLogout logout = read(ready.get(), request.getParameter("logout_token"));
      sessions.endAsked(logout).forEach(person -> tell(person, issuer));
      answer(HttpServletResponse.SC_OK, "{}", response);
    } catch (ControlDatabaseException away) {
      answer(HttpServletResponse.SC_SERVICE_UNAVAILABLE, "{}", response);
    } catch (RefusedException refused) {
      refusals.remember(refused, issuer, request.getRemoteAddr());
      answer(
          HttpServletResponse.SC_BAD_REQUEST,
          "{\"error\":\"invalid_request\",\"error_description\":\"The logout token is"
              + " invalid.\"}",
          response);
    }
  }

  private static ProviderLogout read(Ready ready, @Nullable String token) throws RefusedException {
    Provider provider = ready.provider();
    try {
      LogoutTokenClaimsSet claims =
          provider.logoutTokens().validate(JWTParser.parse(String.valueOf(token)));
      Subject subject = claims.getSubject();
      SessionID session = claims.getSessionID();
      return new ProviderLogout(
          claims.getIssuer().getValue(),
          subject == null ? null : subject.getValue(),
          session == null ? null : session.getValue());
    } catch (BadJOSEException | JOSEException | ParseException | IllegalArgumentException forged) {
      throw new RefusedException(SignInRefusal.INVALID, "Received an invalid logout token");
    }
  }

  private void tell(String person, String issuer) {
    events.tell(
        "access.session.ended",
        Actor.person(person),
        issuer + " ended a session of " + person,
        Map.of("person", person, "issuer", issuer));
  }

  private static void answer(int status, String json, HttpServletResponse response)
      throws IOException {
    response.setStatus(status);
    response.setContentType("application/json");
    response.setHeader("Cache-Control", "no-store");
    response.getWriter().write(json);
  }
}
