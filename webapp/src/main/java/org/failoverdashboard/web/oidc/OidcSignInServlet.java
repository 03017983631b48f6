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
import org.failoverdashboard.web.company.SignInRefusedException;
import org.failoverdashboard.web.security.PageType;

/** Starts an OIDC sign-in by redirecting the browser to the identity provider. */
@WebServlet("/oidc/sign-in")
public class OidcSignInServlet extends HttpServlet {
  private static final long serialVersionUID = 1;

  @Inject private transient OidcConfiguration oidcConfiguration;
  @Inject private transient SecretCipher secretCipher;
  @Inject private transient Time time;
  @Inject private transient SignInFailureReporter refusals;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    Optional<OidcConfiguration.OidcClient> ready = oidcConfiguration.ready();
    if (ready.isEmpty()) {
      response.sendError(HttpServletResponse.SC_NOT_FOUND);
      return;
    }
    String next = PageType.localPathOr(request.getParameter("next"), "");
    boolean another = request.getParameter("another") != null;
    try {
      OidcLoginState oidcLoginState = OidcLoginState.begin(next, time.now());
      URI back = ready.get().address(OidcCallbackServlet.PATH, request);
      URI to = oidcLoginState.authorizationUri(ready.get(), back, another);
      oidcLoginState.store(secretCipher, request, response);
      response.sendRedirect(to.toString());
    } catch (SignInRefusedException refused) {
      refusals.reportAndRedirect(refused, ready.get().settings().issuer(), request, response);
    }
  }
}
