package org.failoverdashboard.web.problem;

import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;

/**
 * An RFC 9457 problem document that describes a failed request.
 *
 * @param type a stable identifier, such as {@code urn:failover:problem:invalid-input}
 * @param detail a human-readable explanation
 * @param instance the request path
 * @param errors the invalid fields; may be empty
 */
@Schema(name = "Problem", description = "Describes why a request failed (RFC 9457)")
public record Problem(
    String type, String title, int status, String detail, String instance, List<Violation> errors) {

  /** The media type of a problem document. */
  public static final String MEDIA_TYPE = "application/problem+json";

  public Problem {
    errors = List.copyOf(errors);
  }

  /**
   * @param kind the end of the type: {@code invalid-input}
   */
  public static Problem of(String kind, int status, String title, String detail) {
    return new Problem("urn:failover:problem:" + kind, title, status, detail, "", List.of());
  }

  public Problem at(String path) {
    return new Problem(type, title, status, detail, path, errors);
  }

  /** This problem, naming the fields that are wrong. */
  public Problem with(List<Violation> violations) {
    return new Problem(type, title, status, detail, instance, violations);
  }
}
