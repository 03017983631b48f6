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
  private static final String PEOPLE = "/people/";

  private static final ResolvedPage NOTHING =
      ResolvedPage.missing("There is no such access page", PageResolver.MISTYPED);

  @Inject private transient UserService userService;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    subject(request).show(request, response);
  }

  @Override
  protected void doPost(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    doGet(request, response);
  }

  private ResolvedPage subject(HttpServletRequest request) {
    String path = request.getPathInfo() == null ? "" : request.getPathInfo();
    if (request.getServletPath().equals("/account")) {
      return ResolvedPage.of("/account.xhtml", "");
    }
    if (path.equals("/keys")) {
      return ResolvedPage.of("/access-keys.xhtml", "");
    }
    if (path.startsWith(PEOPLE)) {
      return person(path.substring(PEOPLE.length()));
    }
    return path.isEmpty() || path.equals("/") ? ResolvedPage.of("/access.xhtml", "") : NOTHING;
  }

  private ResolvedPage person(String name) {
    if (name.equals("new")) {
      return ResolvedPage.of("/access-person.xhtml", "");
    }
    return userService.find(name).isPresent()
        ? ResolvedPage.of("/access-person.xhtml", name)
        : ResolvedPage.missing("There is no user called " + name, PageResolver.MISTYPED);
  }
}
