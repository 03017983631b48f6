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
import org.failoverdashboard.access.api.SessionService;
import org.failoverdashboard.access.api.SessionService.ProviderLogout;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.web.oidc.OidcConfiguration.OidcClient;
import org.failoverdashboard.web.security.AuthenticationEvents;
import org.failoverdashboard.web.sso.SignInRefusal;
import org.failoverdashboard.web.sso.SignInRefusedException;
import org.jspecify.annotations.Nullable;

/**
 * Receives logout requests from the identity provider (OpenID Connect Back-Channel Logout 1.0).
 * Only the provider's signature authenticates them. Repeated requests are harmless.
 */
@WebServlet("/oidc/back-channel-logout")
public class BackChannelLogoutServlet extends HttpServlet {
  private static final long serialVersionUID = 1;

  @Inject private transient OidcConfiguration oidcConfiguration;
  @Inject private transient SessionService sessionService;
  @Inject private transient SignInFailureReporter failureReporter;
  @Inject private transient AuthenticationEvents events;

  @Override
  protected void doPost(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    Optional<OidcClient> client = oidcConfiguration.client();
    if (client.isEmpty()) {
      response.sendError(HttpServletResponse.SC_NOT_FOUND);
      return;
    }
    String issuer = client.get().settings().issuer();
    try {
      ProviderLogout logout = parseLogoutToken(client.get(), request.getParameter("logout_token"));
      sessionService.endByProviderLogout(logout).forEach(username -> recordEvent(username, issuer));
      sendJson(HttpServletResponse.SC_OK, "{}", response);
    } catch (ControlDatabaseException unavailable) {
      sendJson(HttpServletResponse.SC_SERVICE_UNAVAILABLE, "{}", response);
    } catch (SignInRefusedException refused) {
      failureReporter.report(refused, issuer, request.getRemoteAddr());
      sendJson(
          HttpServletResponse.SC_BAD_REQUEST,
          "{\"error\":\"invalid_request\",\"error_description\":\"The logout token is"
              + " invalid.\"}",
          response);
    }
  }

  private static ProviderLogout parseLogoutToken(OidcClient oidcClient, @Nullable String token)
      throws SignInRefusedException {
    OidcProvider provider = oidcClient.provider();
    try {
      LogoutTokenClaimsSet claims =
          provider.logoutTokenValidator().validate(JWTParser.parse(String.valueOf(token)));
      Subject subject = claims.getSubject();
      SessionID session = claims.getSessionID();
      return new ProviderLogout(
          claims.getIssuer().getValue(),
          subject == null ? null : subject.getValue(),
          session == null ? null : session.getValue());
    } catch (BadJOSEException
        | JOSEException
        | ParseException
        | IllegalArgumentException invalidToken) {
      throw new SignInRefusedException(SignInRefusal.INVALID, "Received an invalid logout token");
    }
  }

  private void recordEvent(String username, String issuer) {
    events.record(
        "access.session.ended",
        Actor.user(username),
        issuer + " ended a session of " + username,
        Map.of("person", username, "issuer", issuer));
  }

  private static void sendJson(int status, String json, HttpServletResponse response)
      throws IOException {
    response.setStatus(status);
    response.setContentType("application/json");
    response.setHeader("Cache-Control", "no-store");
    response.getWriter().write(json);
  }
}
