package org.failoverdashboard.web.oidc;

import jakarta.inject.Inject;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.web.security.PageType;
import org.failoverdashboard.web.sso.SignInRefusedException;

/** Starts an OIDC sign-in by redirecting the browser to the identity provider. */
@WebServlet("/oidc/sign-in")
public class OidcSignInServlet extends HttpServlet {
  private static final long serialVersionUID = 1;

  @Inject private transient OidcConfiguration oidcConfiguration;
  @Inject private transient SecretCipher secretCipher;
  @Inject private transient Time time;
  @Inject private transient SignInFailureReporter failureReporter;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    Optional<OidcConfiguration.OidcClient> client = oidcConfiguration.client();
    if (client.isEmpty()) {
      response.sendError(HttpServletResponse.SC_NOT_FOUND);
      return;
    }
    String nextPath = PageType.localPathOr(request.getParameter("next"), "");
    boolean switchAccount = request.getParameter("another") != null;
    try {
      OidcLoginState oidcLoginState = OidcLoginState.create(nextPath, time.now());
      URI redirectUri = client.get().publicUrl(OidcCallbackServlet.PATH, request);
      URI to = oidcLoginState.authorizationUri(client.get(), redirectUri, switchAccount);
      oidcLoginState.store(secretCipher, request, response);
      response.sendRedirect(to.toString());
    } catch (SignInRefusedException refused) {
      failureReporter.reportAndRedirect(
          refused, client.get().settings().issuer(), request, response);
    }
  }
}
