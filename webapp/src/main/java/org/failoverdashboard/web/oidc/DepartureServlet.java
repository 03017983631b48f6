package org.failoverdashboard.web.oidc;

import jakarta.inject.Inject;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import org.failoverdashboard.regions.api.secrets.Sealer;
import org.failoverdashboard.regions.api.time.Time;
import org.failoverdashboard.web.company.RefusedException;
import org.failoverdashboard.web.security.Pages;

/** Starts an OIDC sign-in by redirecting the browser to the identity provider. */
@WebServlet("/oidc/sign-in")
public class DepartureServlet extends HttpServlet {
  private static final long serialVersionUID = 1;

  @Inject private transient Oidc oidc;
  @Inject private transient Sealer sealer;
  @Inject private transient Time time;
  @Inject private transient ProviderRefusals refusals;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    Optional<Oidc.Ready> ready = oidc.ready();
    if (ready.isEmpty()) {
      response.sendError(HttpServletResponse.SC_NOT_FOUND);
      return;
    }
    String next = Pages.ownPathOr(request.getParameter("next"), "");
    boolean another = request.getParameter("another") != null;
    try {
      Journey journey = Journey.begin(next, time.now());
      URI back = ready.get().address(CallbackServlet.PATH, request);
      URI to = journey.departure(ready.get(), back, another);
      journey.keep(sealer, request, response);
      response.sendRedirect(to.toString());
    } catch (RefusedException refused) {
      refusals.tell(refused, ready.get().settings().issuer(), request, response);
    }
  }
}
