package org.failoverdashboard.web.page;

import jakarta.inject.Inject;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.failoverdashboard.access.api.UserService;
import org.failoverdashboard.web.page.PageResolver.ResolvedPage;

/** Routes the URLs of the user, API key and account pages to their views. */
@WebServlet(urlPatterns = {"/access/*", "/account"})
public class AccessPageServlet extends HttpServlet {
  private static final long serialVersionUID = 1;
  private static final String USERS_PATH = "/users/";

  private static final ResolvedPage NOT_FOUND_PAGE =
      ResolvedPage.missing("There is no such access page", PageResolver.NOT_FOUND_ADVICE);

  @Inject private transient UserService userService;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    resolvePage(request).render(request, response);
  }

  @Override
  protected void doPost(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    doGet(request, response);
  }

  private ResolvedPage resolvePage(HttpServletRequest request) {
    String path = request.getPathInfo() == null ? "" : request.getPathInfo();
    if (request.getServletPath().equals("/account")) {
      return ResolvedPage.of("/account.xhtml", "");
    }
    if (path.equals("/keys")) {
      return ResolvedPage.of("/access-keys.xhtml", "");
    }
    if (path.equals("/new-user")) {
      return ResolvedPage.of("/access-user.xhtml", "");
    }
    if (path.startsWith(USERS_PATH)) {
      return resolveUserPage(path.substring(USERS_PATH.length()));
    }
    return path.isEmpty() || path.equals("/")
        ? ResolvedPage.of("/access.xhtml", "")
        : NOT_FOUND_PAGE;
  }

  private ResolvedPage resolveUserPage(String name) {

    return userService.find(name).isPresent()
        ? ResolvedPage.of("/access-user.xhtml", name)
        : ResolvedPage.missing("There is no user called " + name, PageResolver.NOT_FOUND_ADVICE);
  }
}
