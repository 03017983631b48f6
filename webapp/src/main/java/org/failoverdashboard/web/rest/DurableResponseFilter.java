package org.failoverdashboard.web.rest;

import jakarta.inject.Inject;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.ext.Provider;
import java.lang.annotation.Annotation;
import java.util.Set;
import org.failoverdashboard.web.problem.Problem;
import org.failoverdashboard.web.problem.ProblemFactory;

/**
 * Delays the success response to a modifying request until its events are durable. A confirmed
 * change therefore appears in history even after a crash.
 */
@Provider
public class DurableResponseFilter implements ContainerRequestFilter, ContainerResponseFilter {
  private static final String BARRIER_PROPERTY = DurableResponseFilter.class.getName();
  private static final Set<String> READ_METHODS =
      Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS);
  private static final int MIN_ERROR_STATUS = 400;
  private static final MediaType PROBLEM_JSON = new MediaType("application", "problem+json");

  @Inject private DurabilityBarrier barrier;

  public DurableResponseFilter() {}

  DurableResponseFilter(DurabilityBarrier barrier) {
    this.barrier = barrier;
  }

  @Override
  public void filter(ContainerRequestContext request) {
    if (!READ_METHODS.contains(request.getMethod())) {
      request.setProperty(BARRIER_PROPERTY, barrier.before());
    }
  }

  @Override
  public void filter(ContainerRequestContext request, ContainerResponseContext response) {
    if (request.getProperty(BARRIER_PROPERTY) instanceof Long lostCountBefore
        && response.getStatus() < MIN_ERROR_STATUS
        && !barrier.awaitDurable(lostCountBefore)) {
      Problem problem =
          ProblemFactory.notRecorded().at(request.getUriInfo().getRequestUri().getRawPath());
      response.setStatus(problem.status());
      response.getHeaders().remove(HttpHeaders.LOCATION);
      response.setEntity(problem, new Annotation[0], PROBLEM_JSON);
    }
  }
}
