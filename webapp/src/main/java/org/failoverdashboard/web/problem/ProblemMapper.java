package org.failoverdashboard.web.problem;

import jakarta.inject.Inject;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import jakarta.ws.rs.ext.ExceptionMapper;
import jakarta.ws.rs.ext.Provider;
import java.lang.System.Logger.Level;
import java.util.UUID;
import org.failoverdashboard.common.time.IdGenerator;

/** Answers every failed REST request with a problem document. */
@Provider
public class ProblemMapper implements ExceptionMapper<Throwable> {
  private static final System.Logger LOG = System.getLogger(ProblemMapper.class.getName());
  private static final String RETRY_AFTER_SECONDS = "5";

  @Inject private IdGenerator idGenerator;
  @Context private UriInfo uri;

  @Override
  public Response toResponse(Throwable failure) {
    Problem problem =
        ProblemFactory.of(failure).orElseGet(() -> logInternalError(failure)).at(requestPath());
    Response.ResponseBuilder response =
        Response.status(problem.status()).type(Problem.MEDIA_TYPE).entity(problem);
    if (problem.status() == Response.Status.SERVICE_UNAVAILABLE.getStatusCode()) {
      response.header(HttpHeaders.RETRY_AFTER, RETRY_AFTER_SECONDS);
    }
    if (failure instanceof TooManyAttemptsException throttled) {
      response.header(HttpHeaders.RETRY_AFTER, throttled.seconds());
    }
    if (failure instanceof WebApplicationException web) {
      String allowHeader = web.getResponse().getHeaderString(HttpHeaders.ALLOW);
      response.header(HttpHeaders.ALLOW, allowHeader);
    }
    return response.build();
  }

  /** What went wrong stays in the log; the answer only says where to look. */
  private Problem logInternalError(Throwable failure) {
    UUID errorId = idGenerator.next();
    LOG.log(Level.ERROR, "Internal error " + errorId + " while handling " + requestPath(), failure);
    return Problem.of(
        "internal-error",
        500,
        "Internal server error",
        "For details, search the server log for " + errorId + ".");
  }

  private String requestPath() {
    return uri.getRequestUri().getRawPath();
  }
}
