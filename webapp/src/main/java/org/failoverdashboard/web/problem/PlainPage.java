package org.failoverdashboard.web.problem;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.web.security.PageType;

/** Pages that are written without Faces, by servlets and filters. Each ends the response. */
public final class PlainPage {
  static final String MEDIA_TYPE = "text/html;charset=UTF-8";

  private static final String STYLES_ONLY_POLICY =
      "default-src 'none'; style-src 'self'; font-src 'self'; img-src 'self' data:;"
          + " frame-ancestors 'none'";

  private static final String LINK_HTML = "<a class=\"button%s\" href=\"%s\">%s</a>\n";

  /** A parameter's name or an example of a time, as it must be typed into an address. */
  private static final Pattern LITERAL_PATTERN =
      Pattern.compile("\\b[a-z]+(_[a-z]+)+\\b|\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z");

  /** Replaces the details that name a request or header. */
  private static final Map<String, String> PAGE_DETAILS =
      Map.of(
          "unauthenticated", "You are not signed in, or your session has ended.",
          "password-must-be-changed", "Your password is temporary. Change it in your account.",
          "foreign-origin", "The request came from another site. Repeat it in the dashboard.",
          "too-many-requests", "Wait a moment, then try again.",
          "method-not-allowed", "This address cannot be opened in a browser.");

  private PlainPage() {}

  /** Renders a problem as a page with navigation links. */
  static void renderProblem(
      Problem problem, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    response.setStatus(problem.status());
    allowStyles(request, response);
    write(problemHtml(problem, request), response);
  }

  /** The policy of an API response would block the page's style sheet. */
  static void allowStyles(HttpServletRequest request, HttpServletResponse response) {
    if (PageType.of(request) == PageType.NONE) {
      response.setHeader("Content-Security-Policy", STYLES_ONLY_POLICY);
    }
  }

  static String problemHtml(Problem problem, HttpServletRequest request) {
    String root = escapeHtml(request.getContextPath());
    String links =
        problem.status() == HttpServletResponse.SC_UNAUTHORIZED
            ? LINK_HTML.formatted(" strong", root + "/login.xhtml", "Sign in")
            : LINK_HTML.formatted("", root + "/", "Go to the overview");
    // Without its parameters, an address of the API would return something else.
    if (PageType.of(request) == PageType.FACES) {
      String path = escapeHtml(request.getRequestURI().replaceFirst("^[/\\\\]+", "/"));
      links = LINK_HTML.formatted(" strong", path, "Open the page again") + links;
    }
    String mainHtml =
        """
        <section class="card missing">
        <h1>%s</h1>
        %s
        <p class="ways">%s</p>
        </section>
        """
            .formatted(escapeHtml(problem.title()), explanationHtml(problem), links);
    return pageHtml(problem.title(), "", mainHtml, request);
  }

  private static String explanationHtml(Problem problem) {
    String kind = problem.type().substring(problem.type().lastIndexOf(':') + 1);
    Stream<String> sentences =
        problem.errors().isEmpty()
            ? Stream.of(PAGE_DETAILS.getOrDefault(kind, problem.detail()))
            : problem.errors().stream().map(it -> (it.field() + " " + it.reason()).strip());
    return sentences
        .map(text -> LITERAL_PATTERN.matcher(escapeHtml(text)).replaceAll("<code>$0</code>"))
        .map("<p class=\"quiet\">%s</p>"::formatted)
        .collect(Collectors.joining("\n"));
  }

  /**
   * Writes a page that navigates by meta refresh. A cross-site redirect would omit {@code
   * SameSite=Strict} cookies or violate {@code form-action}.
   *
   * @param text the label of the fallback link
   */
  public static void refreshTo(
      String target, String text, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    String refreshTag = "<meta http-equiv=\"refresh\" content=\"0;url=%s\">\n";
    String linkHtml = "<p class=\"ways\"><a class=\"button\" href=\"%s\">%s</a></p>";
    String mainHtml = linkHtml.formatted(escapeHtml(target), escapeHtml(text));
    write(pageHtml(text, refreshTag.formatted(escapeHtml(target)), mainHtml, request), response);
  }

  private static void write(String html, HttpServletResponse response) throws IOException {
    ProblemWriter.writeBody(MEDIA_TYPE, html.getBytes(StandardCharsets.UTF_8), response);
  }

  private static String pageHtml(
      String title, String headHtml, String mainHtml, HttpServletRequest request) {
    return """
    <!DOCTYPE html>
    <html lang="en">
    <head>
    <meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
    %s<title>%s · Failover Dashboard</title>
    <link rel="stylesheet" href="%s/assets/pages.css">
    </head>
    <body class="sign-in"><main>%s</main></body>
    </html>
    """
        .formatted(headHtml, escapeHtml(title), escapeHtml(request.getContextPath()), mainHtml);
  }

  private static String escapeHtml(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }
}
