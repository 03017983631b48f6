package org.failoverdashboard.web.problem;

import jakarta.annotation.Priority;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.ext.Provider;
import java.lang.annotation.Annotation;
import org.failoverdashboard.web.security.PageType;

/**
 * Shows a REST error as a page if a browser followed a link to the API, such as an export. Response
 * filters run by descending priority, so this one sees the problems of all others.
 */
@Provider
@Priority(0)
public class ProblemPageFilter implements ContainerResponseFilter {
  @Context private HttpServletRequest request;
  @Context private HttpServletResponse servletResponse;

  @Override
  public void filter(ContainerRequestContext context, ContainerResponseContext response) {
    if (response.getEntity() instanceof Problem problem && PageType.isNavigation(request)) {
      PlainPage.allowStyles(request, servletResponse);
      response.setEntity(
          PlainPage.problemHtml(problem, request),
          new Annotation[0],
          MediaType.valueOf(PlainPage.MEDIA_TYPE));
    }
  }
}
