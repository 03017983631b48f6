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
import org.failoverdashboard.web.oidc.OidcConfiguration.OidcClient;
import org.failoverdashboard.web.problem.PlainPage;
import org.failoverdashboard.web.problem.ProblemFactory;
import org.failoverdashboard.web.security.AuthenticationEvents;
import org.failoverdashboard.web.security.BrowserSessions;
import org.failoverdashboard.web.security.ConcurrencyLimiter;
import org.failoverdashboard.web.sso.ExternalUserRules;
import org.failoverdashboard.web.sso.SignInRefusal;
import org.failoverdashboard.web.sso.SignInRefusedException;
import org.jspecify.annotations.Nullable;

/**
 * Completes an OIDC sign-in when the identity provider redirects the browser back. Each request
 * waits for the provider and the control database, so concurrency is limited.
 */
@WebServlet(OidcCallbackServlet.PATH)
public class OidcCallbackServlet extends HttpServlet {
  static final String PATH = "/oidc/callback";

  private static final long serialVersionUID = 1;
  private static final int MAX_CONCURRENT_CALLBACKS = 12;
  private static final int MAX_CONCURRENT_PER_ADDRESS = 6;

  private final transient ConcurrencyLimiter concurrencyLimiter =
      new ConcurrencyLimiter(MAX_CONCURRENT_CALLBACKS, MAX_CONCURRENT_PER_ADDRESS);

  @Inject private transient OidcConfiguration oidcConfiguration;
  @Inject private transient SecretCipher secretCipher;
  @Inject private transient ExternalUserService externalUsers;
  @Inject private transient BrowserSessions sessions;
  @Inject private transient AuthenticationEvents events;
  @Inject private transient Time time;
  @Inject private transient SignInFailureReporter failureReporter;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    Optional<OidcClient> client = oidcConfiguration.client();
    if (client.isEmpty()) {
      response.sendError(HttpServletResponse.SC_NOT_FOUND);
      return;
    }
    try {
      String nextPath = handleCallback(client.get(), request, response);
      String redirectPath = nextPath.isEmpty() ? request.getContextPath() + "/" : nextPath;
      PlainPage.refreshTo(redirectPath, "You are signed in. Continue", request, response);
    } catch (SignInRefusedException refused) {
      failureReporter.reportAndRedirect(
          refused, client.get().settings().issuer(), request, response);
    }
  }

  private String handleCallback(
      OidcClient oidcClient, HttpServletRequest request, HttpServletResponse response)
      throws SignInRefusedException {
    String clientAddress = request.getRemoteAddr();
    if (!concurrencyLimiter.tryAcquire(clientAddress)) {
      throw new SignInRefusedException(SignInRefusal.BUSY, "too many concurrent sign-ins");
    }
    try {
      return signIn(oidcClient, request, response);
    } catch (ControlDatabaseException unavailable) {
      throw new SignInRefusedException(
          SignInRefusal.DATABASE_UNAVAILABLE, String.valueOf(unavailable.getMessage()));
    } catch (RuntimeException failure) {
      if (ProblemFactory.isDatabaseUnavailable(failure)) {
        throw new SignInRefusedException(
            SignInRefusal.DATABASE_UNAVAILABLE, "The control database is unavailable");
      }
      throw failure;
    } finally {
      concurrencyLimiter.release(clientAddress);
    }
  }

  /** Starts a session and returns the redirect path; empty for the overview. */
  private String signIn(
      OidcClient oidcClient, HttpServletRequest request, HttpServletResponse response)
      throws SignInRefusedException {
    OidcLoginState oidcLoginState =
        OidcLoginState.takeFromCookie(secretCipher, request, response)
            .orElseThrow(() ->
                new SignInRefusedException(
                    SignInRefusal.STALE, "No sign-in was started in this browser"));
    URI redirectUri = oidcClient.publicUrl(PATH, request);
    var authResponse =
        oidcLoginState.validateCallback(
            oidcClient, redirectUri, queryParameters(request), time.now());
    var verifiedIdToken =
        oidcClient
            .exchange()
            .exchange(
                oidcClient.provider(),
                authResponse.getAuthorizationCode(),
                oidcLoginState,
                redirectUri);
    Identity identity =
        ExternalUserRules.admitted(
            externalUsers.register(toUser(oidcClient, verifiedIdToken, externalUsers)));
    sessions.beginExternal(
        identity, oidcClient.settings().life(), toOidcSession(verifiedIdToken), request, response);
    events.signedIn(identity, request.getRemoteAddr());
    return oidcLoginState.next();
  }

  /** Maps the claims to a user. If the user no longer has a role, their sessions are ended. */
  static ExternalUser toUser(
      OidcClient oidcClient,
      OidcCodeExchange.VerifiedIdToken verifiedIdToken,
      ExternalUserService userService)
      throws SignInRefusedException {
    try {
      return oidcClient.claims().toUser(verifiedIdToken);
    } catch (SignInRefusedException refused) {
      if (refused.refusal() == SignInRefusal.NO_ROLE) {
        IDTokenClaimsSet claims = verifiedIdToken.claims();
        userService.revokeAllPermissions(
            claims.getIssuer().getValue(), claims.getSubject().getValue());
      }
      throw refused;
    }
  }

  private static OidcSession toOidcSession(OidcCodeExchange.VerifiedIdToken verifiedIdToken) {
    IDTokenClaimsSet claims = verifiedIdToken.claims();
    @Nullable SessionID session = claims.getSessionID();
    return new OidcSession(
        claims.getIssuer().getValue(),
        claims.getSubject().getValue(),
        session == null ? null : session.getValue(),
        verifiedIdToken.token());
  }

  private static Map<String, List<String>> queryParameters(HttpServletRequest request) {
    return request.getParameterMap().entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> List.of(entry.getValue())));
  }
}
