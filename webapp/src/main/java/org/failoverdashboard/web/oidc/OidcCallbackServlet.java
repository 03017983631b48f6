package org.failoverdashboard.web.oidc;

import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.claims.SessionID;
import jakarta.inject.Inject;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.access.api.ExternalUser;
import org.failoverdashboard.access.api.ExternalUserService;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.SessionService.OidcSession;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.web.company.ExternalUserRules;
import org.failoverdashboard.web.company.SignInRefusal;
import org.failoverdashboard.web.company.SignInRefusedException;
import org.failoverdashboard.web.oidc.OidcConfiguration.OidcClient;
import org.failoverdashboard.web.problem.PlainPage;
import org.failoverdashboard.web.problem.ProblemFactory;
import org.failoverdashboard.web.security.AuthenticationEvents;
import org.failoverdashboard.web.security.BrowserSessions;
import org.failoverdashboard.web.security.ConcurrencyLimiter;
import org.jspecify.annotations.Nullable;

/**
 * Completes an OIDC sign-in when the identity provider redirects the browser back. Each request
 * waits for the provider and the control database, so concurrency is limited.
 */
@WebServlet(OidcCallbackServlet.PATH)
public class OidcCallbackServlet extends HttpServlet {
  static final String PATH = "/oidc/callback";

  private static final long serialVersionUID = 1;
  private static final int MOST = 12;
  private static final int MOST_OF_ONE = 6;

  private final transient ConcurrencyLimiter concurrencyLimiter =
      new ConcurrencyLimiter(MOST, MOST_OF_ONE);

  @Inject private transient OidcConfiguration oidcConfiguration;
  @Inject private transient SecretCipher secretCipher;
  @Inject private transient ExternalUserService people;
  @Inject private transient BrowserSessions sessions;
  @Inject private transient AuthenticationEvents events;
  @Inject private transient Time time;
  @Inject private transient SignInFailureReporter refusals;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    Optional<OidcClient> ready = oidcConfiguration.ready();
    if (ready.isEmpty()) {
      response.sendError(HttpServletResponse.SC_NOT_FOUND);
      return;
    }
    try {
      String next = arrive(ready.get(), request, response);
      String to = next.isEmpty() ? request.getContextPath() + "/" : next;
      PlainPage.refreshTo(to, "You are signed in. Continue", request, response);
    } catch (SignInRefusedException refused) {
      refusals.reportAndRedirect(refused, ready.get().settings().issuer(), request, response);
    }
  }

  private String arrive(
      OidcClient oidcClient, HttpServletRequest request, HttpServletResponse response)
      throws SignInRefusedException {
    String address = request.getRemoteAddr();
    if (!concurrencyLimiter.tryAcquire(address)) {
      throw new SignInRefusedException(SignInRefusal.BUSY, "too many concurrent sign-ins");
    }
    try {
      return signIn(oidcClient, request, response);
    } catch (ControlDatabaseException away) {
      throw new SignInRefusedException(
          SignInRefusal.DATABASE_AWAY, String.valueOf(away.getMessage()));
    } catch (RuntimeException failed) {
      if (ProblemFactory.isDatabaseUnavailable(failed)) {
        throw new SignInRefusedException(
            SignInRefusal.DATABASE_AWAY, "The control database is unavailable");
      }
      throw failed;
    } finally {
      concurrencyLimiter.release(address);
    }
  }

  /** Starts a session and returns the redirect path; empty for the overview. */
  private String signIn(
      OidcClient oidcClient, HttpServletRequest request, HttpServletResponse response)
      throws SignInRefusedException {
    OidcLoginState oidcLoginState =
        OidcLoginState.take(secretCipher, request, response)
            .orElseThrow(() ->
                new SignInRefusedException(
                    SignInRefusal.STALE, "No sign-in was started in this browser"));
    URI back = oidcClient.address(PATH, request);
    var answer = oidcLoginState.validateCallback(oidcClient, back, brought(request), time.now());
    var verifiedIdToken =
        oidcClient
            .exchange()
            .exchange(oidcClient.provider(), answer.getAuthorizationCode(), oidcLoginState, back);
    Identity who =
        ExternalUserRules.admitted(people.register(toUser(oidcClient, verifiedIdToken, people)));
    sessions.beginExternal(
        who, oidcClient.settings().life(), origin(verifiedIdToken), request, response);
    events.signedIn(who, request.getRemoteAddr());
    return oidcLoginState.next();
  }

  /** Maps the claims to a user. If the user no longer has a role, their sessions are ended. */
  static ExternalUser toUser(
      OidcClient oidcClient,
      OidcCodeExchange.VerifiedIdToken verifiedIdToken,
      ExternalUserService known)
      throws SignInRefusedException {
    try {
      return oidcClient.claims().toUser(verifiedIdToken);
    } catch (SignInRefusedException refused) {
      if (refused.refusal() == SignInRefusal.NO_ROLE) {
        IDTokenClaimsSet claims = verifiedIdToken.claims();
        known.revokeAllPermissions(claims.getIssuer().getValue(), claims.getSubject().getValue());
      }
      throw refused;
    }
  }

  private static OidcSession origin(OidcCodeExchange.VerifiedIdToken verifiedIdToken) {
    IDTokenClaimsSet claims = verifiedIdToken.claims();
    @Nullable SessionID session = claims.getSessionID();
    return new OidcSession(
        claims.getIssuer().getValue(),
        claims.getSubject().getValue(),
        session == null ? null : session.getValue(),
        verifiedIdToken.token());
  }

  private static Map<String, List<String>> brought(HttpServletRequest request) {
    return request.getParameterMap().entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> List.of(each.getValue())));
  }
}
