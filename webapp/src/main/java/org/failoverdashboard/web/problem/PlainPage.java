package org.failoverdashboard.web.problem;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Pages that are written without Faces, by servlets and filters. Each ends the response. */
public final class PlainPage {
  private PlainPage() {}

  /** Renders a problem as a page with navigation links. */
  static void renderProblem(
      Problem problem, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    String mainHtml =
        """
        <section class="card missing">
        <h1>%s</h1>
        <p class="quiet">%s</p>
        <p class="ways"><a class="button strong" href="%s">Open the page again</a>
        <a class="button" href="%s/">Go to the overview</a></p>
        </section>
        """
            .formatted(
                escapeHtml(problem.title()),
                escapeHtml(problem.detail()),
                escapeHtml(request.getRequestURI().replaceFirst("^[/\\\\]+", "/")),
                escapeHtml(request.getContextPath()));
    response.setStatus(problem.status());
    writePage(problem.title(), "", mainHtml, request, response);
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
    writePage(
        text,
        refreshTag.formatted(escapeHtml(target)),
        linkHtml.formatted(escapeHtml(target), escapeHtml(text)),
        request,
        response);
  }

  private static void writePage(
      String title,
      String headHtml,
      String mainHtml,
      HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    String pageHtml =
        """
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
    ProblemWriter.writeBody(
        "text/html;charset=UTF-8", pageHtml.getBytes(StandardCharsets.UTF_8), response);
  }

  private static String escapeHtml(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }
}
