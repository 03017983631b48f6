package org.failoverdashboard.web.rest;

import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;

/** Serves the generated OpenAPI document at {@code /openapi}, as YAML or JSON. */
@WebServlet(urlPatterns = "/openapi")
public class OpenApiDocument extends HttpServlet {
  private static final long serialVersionUID = 1;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    String fileExtension = wantsJson(request) ? "json" : "yaml";
    try (InputStream document =
        getServletContext().getResourceAsStream("/openapi/openapi." + fileExtension)) {
      if (document == null) {
        throw new FileNotFoundException("The build does not contain openapi." + fileExtension);
      }
      response.setContentType("application/" + fileExtension);
      document.transferTo(response.getOutputStream());
    }
  }

  private static boolean wantsJson(HttpServletRequest request) {
    String format = request.getParameter("format");
    String acceptHeader = request.getHeader("Accept");
    return format != null
        ? format.equalsIgnoreCase("json")
        : acceptHeader != null && acceptHeader.contains("application/json");
  }
}
