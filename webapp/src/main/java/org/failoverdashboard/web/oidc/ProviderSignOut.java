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
import org.failoverdashboard.access.api.Sessions;
import org.failoverdashboard.web.company.RefusedException;
import org.failoverdashboard.web.oidc.Oidc.Ready;
import org.failoverdashboard.web.problem.PlainPage;
import org.failoverdashboard.web.security.RequestIdentity;
import org.jspecify.annotations.Nullable;

/** Who signs out here signs out at the provider, too (OpenID Connect RP-Initiated Logout 1.0). */
@ApplicationScoped
public class ProviderSignOut {
  private static final System.Logger LOG = System.getLogger(ProviderSignOut.class.getName());

  /**
   * The token is one way of saying who signs out, and grows with the person's groups. Keycloak
   * reads addresses of up to 4,096 characters. Without it a provider asks whoever signs out whether
   * they want to (RP-Initiated Logout 1.0, 2).
   */
  private static final int LONGEST_HINT = 3_000;

  @Inject private Oidc oidc;
  @Inject private Sessions sessions;

  /**
   * Where to sign out there, before the session ends here. Empty for a session that did not begin
   * at the provider, and while the provider cannot be asked: then only the one here ends.
   */
  public Optional<URI> there(HttpServletRequest request) {
    Optional<String> token =
        RequestIdentity.in(request).map(Identity::session).flatMap(sessions::idToken);
    return token.isEmpty()
        ? Optional.empty()
        : oidc.ready().flatMap(ready -> there(ready, token.get(), request));
  }

  private static Optional<URI> there(Ready ready, String token, HttpServletRequest request) {
    try {
      return there(ready, token, ready.address("/login.xhtml", request));
    } catch (RefusedException | ParseException away) {
      LOG.log(System.Logger.Level.WARNING, "Nobody is signed out at the provider now", away);
      return Optional.empty();
    }
  }

  /**
   * @param token by which the provider vouched for them
   * @param back where the browser goes afterwards
   */
  static Optional<URI> there(Ready ready, String token, URI back)
      throws RefusedException, ParseException {
    ClientID client = new ClientID(ready.settings().client());
    @Nullable JWT shown = token.length() > LONGEST_HINT ? null : JWTParser.parse(token);
    return ready
        .provider()
        .endSession()
        .map(end -> new LogoutRequest(end, shown, null, client, back, null, null).toURI());
  }

  /** Ends the response with a page that goes there. */
  public void goThere(URI there, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    PlainPage.goOn(there.toString(), "Sign out at the provider, too", request, response);
  }
}
