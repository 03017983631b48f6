package org.failoverdashboard.web.oidc;

import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.openid.connect.sdk.LogoutRequest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URI;
import java.text.ParseException;
import java.util.Optional;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.SessionService;
import org.failoverdashboard.web.oidc.OidcConfiguration.OidcClient;
import org.failoverdashboard.web.problem.PlainPage;
import org.failoverdashboard.web.security.RequestIdentity;
import org.failoverdashboard.web.sso.SignInRefusedException;
import org.jspecify.annotations.Nullable;

/** Signs a user out at the identity provider (OpenID Connect RP-Initiated Logout 1.0). */
@ApplicationScoped
public class OidcSignOut {
  private static final System.Logger LOG = System.getLogger(OidcSignOut.class.getName());

  /**
   * The longest ID token sent as a hint. Tokens grow with the user's groups, and Keycloak accepts
   * URLs of up to 4,096 characters. Without a hint the provider asks the user to confirm
   * (RP-Initiated Logout 1.0, 2).
   */
  private static final int MAX_HINT_LENGTH = 3_000;

  @Inject private OidcConfiguration oidcConfiguration;
  @Inject private SessionService sessionService;

  /**
   * Returns the provider's logout URL; call it before ending the local session. Returns empty for a
   * non-OIDC session or while the provider is unavailable.
   */
  public Optional<URI> logoutUri(HttpServletRequest request) {
    Optional<String> idToken =
        RequestIdentity.in(request).map(Identity::session).flatMap(sessionService::idToken);
    return idToken.isEmpty()
        ? Optional.empty()
        : oidcConfiguration
            .client()
            .flatMap(oidcClient -> logoutUri(oidcClient, idToken.get(), request));
  }

  private static Optional<URI> logoutUri(
      OidcClient oidcClient, String token, HttpServletRequest request) {
    try {
      return logoutUri(oidcClient, token, oidcClient.publicUrl("/login.xhtml", request));
    } catch (SignInRefusedException | ParseException failure) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Cannot sign the user out at the identity provider",
          failure);
      return Optional.empty();
    }
  }

  /**
   * @param token the session's ID token
   * @param redirectUri the redirect URL after logout
   */
  static Optional<URI> logoutUri(OidcClient oidcClient, String token, URI redirectUri)
      throws SignInRefusedException, ParseException {
    ClientID client = new ClientID(oidcClient.settings().client());
    @Nullable JWT idTokenHint = token.length() > MAX_HINT_LENGTH ? null : JWTParser.parse(token);
    return oidcClient
        .provider()
        .endSessionEndpoint()
        .map(end ->
            new LogoutRequest(end, idTokenHint, null, client, redirectUri, null, null).toURI());
  }

  /** Responds with a page that forwards the browser to the logout URL. */
  public void redirect(URI target, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    PlainPage.refreshTo(target.toString(), "Sign out at the identity provider", request, response);
  }
}
