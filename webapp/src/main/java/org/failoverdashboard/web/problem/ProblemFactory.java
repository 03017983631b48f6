package org.failoverdashboard.web.problem;

import com.fasterxml.jackson.core.JsonProcessingException;
import jakarta.ws.rs.WebApplicationException;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.errors.ExceptionCauses;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.errors.PreviewOutdatedException;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.incidents.UnknownIncidentException;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.errors.StaleVersionException;

/** Maps exceptions to problem documents. */
public final class ProblemFactory {
  private static final int SERVICE_UNAVAILABLE = 503;

  /** The SQLSTATE of a statement that timed out or was cancelled. */
  private static final String QUERY_CANCELED_SQLSTATE = "57014";

  /** The most characters of a field or a reason. Both can quote submitted text of any length. */
  private static final int MAX_TEXT_LENGTH = 2_000;

  private ProblemFactory() {}

  /** Returns the problem, or empty for an internal error. */
  public static Optional<Problem> of(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    return switch (failure) {
      case InvalidInputException invalid -> Optional.of(invalidInputProblem(invalid.violations()));
      case JsonProcessingException parseError ->
          Optional.of(invalidInputProblem(List.of(ParseErrors.explain(parseError))));
      case InventoryConflictException conflict ->
          Optional.of(conflictProblem(conflict.violation()));
      case NotInInventoryException _, UnknownIncidentException _ ->
          Optional.of(Problem.of("not-found", 404, "Not found", message));
      case StaleVersionException _, PreviewOutdatedException _ ->
          Optional.of(Problem.of("changed-meanwhile", 412, "Version conflict", message));
      case VersionRequiredException _ ->
          Optional.of(Problem.of("version-required", 428, "If-Match header required", message));
      case TooManyAttemptsException _ -> Optional.of(tooMany(message));
      case MissingSecretException _ ->
          Optional.of(Problem.of("missing-secret", 409, "A secret is missing", message));
      case ControlDatabaseException _, HistoryUnavailableException _ ->
          Optional.of(unavailableProblem(message));
      case WebApplicationException web ->
          fromCause(web).or(() -> Optional.of(fromRestException(web)));
      default ->
          isDatabaseUnavailable(failure)
              ? Optional.of(
                  unavailableProblem("The control database is unavailable. Try again later."))
              : Optional.empty();
    };
  }

  /** Returns a problem if any cause shows that the control database is unavailable. */
  static Optional<Problem> findUnavailableProblem(Throwable failure) {
    return ExceptionCauses.of(failure)
        .flatMap(cause -> of(cause).stream())
        .filter(problem -> problem.status() == SERVICE_UNAVAILABLE)
        .findFirst();
  }

  /** Returns the problem for a throttled request. */
  public static Problem tooMany(String detail) {
    return Problem.of(
        "too-many-requests", 429, "Too many requests or failed sign-in attempts", detail);
  }

  /** Returns the problem for a completed request whose events are not durable. */
  public static Problem notRecorded() {
    return Problem.of(
        "not-recorded",
        503,
        "Completed, but not yet recorded durably",
        "The request was executed, but its events could not be written to the control"
            + " database or the disk journal. Check the current state before you repeat the"
            + " request.");
  }

  /** What was thrown while a body was read comes wrapped. */
  private static Optional<Problem> fromCause(WebApplicationException failure) {
    return Optional.ofNullable(failure.getCause()).flatMap(ProblemFactory::of);
  }

  /** Limits the size of a refusal for the API, the command line and the pages. */
  private static Problem invalidInputProblem(List<Violation> violations) {
    List<Violation> reported = new ArrayList<>();
    violations.stream()
        .limit(InvalidInputException.MAX_REPORTED)
        .forEach(it -> reported.add(new Violation(shorten(it.field()), shorten(it.reason()))));
    int omitted = violations.size() - reported.size();
    if (omitted > 0) {
      reported.add(
          new Violation(
              "",
              "%d more %s not shown. Correct the errors above, and try again."
                  .formatted(omitted, omitted == 1 ? "error is" : "errors are")));
    }
    String detail =
        violations.size() == 1
            ? (reported.getFirst().field() + " " + reported.getFirst().reason()).strip()
            : violations.size() + " fields are invalid. Nothing was changed.";
    return Problem.of("invalid-input", 400, "Invalid input", detail).with(reported);
  }

  /** Removes the middle of a long text, because its end says what to do. */
  private static String shorten(String text) {
    if (text.codePointCount(0, text.length()) <= MAX_TEXT_LENGTH) {
      return text;
    }
    return text.substring(0, text.offsetByCodePoints(0, MAX_TEXT_LENGTH / 2))
        + "..."
        + text.substring(text.offsetByCodePoints(text.length(), -MAX_TEXT_LENGTH / 2));
  }

  private static Problem conflictProblem(Violation violation) {
    Problem problem =
        Problem.of("conflict", 409, "Conflict with the current state", violation.reason());
    return violation.field().isEmpty() ? problem : problem.with(List.of(violation));
  }

  private static Problem unavailableProblem(String detail) {
    return Problem.of(
        "control-database-unavailable",
        SERVICE_UNAVAILABLE,
        "The control database is not available",
        detail);
  }

  /** What REST itself refuses: addresses, methods, media types, sizes. */
  private static Problem fromRestException(WebApplicationException failure) {
    int status = failure.getResponse().getStatus();
    String title = failure.getResponse().getStatusInfo().getReasonPhrase();
    String problemType = title.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    return Problem.of(problemType, status, title, detailForStatus(status, failure));
  }

  private static String detailForStatus(int status, WebApplicationException failure) {
    return switch (status) {
      case 405 ->
          "This URL does not support the method. The Allow header lists the supported"
              + " methods.";
      case 406 -> "The response is not available in any media type listed in the Accept header.";
      case 415 ->
          "The media type of the body is not supported. Send Content-Type:"
              + " application/json. An inventory can also be application/yaml, and a"
              + " server list text/csv.";
      default -> userMessage(failure);
    };
  }

  /**
   * Returns the resource's message, replacing framework text such as {@code HTTP 404 Not Found}.
   */
  private static String userMessage(WebApplicationException failure) {
    String message = String.valueOf(failure.getMessage());
    boolean userFacing = !message.startsWith("HTTP ") && !message.startsWith("RESTEASY");
    return userFacing
        ? message
        : "This request cannot be served. See /openapi/ui for the available operations.";
  }

  /** Distinguishes an unavailable control database from a statement error. */
  public static boolean isDatabaseUnavailable(Throwable failure) {
    return ExceptionCauses.find(failure, SQLException.class)
        .filter(ProblemFactory::isUnavailable)
        .isPresent();
  }

  private static boolean isUnavailable(SQLException failure) {
    return failure instanceof SQLTransientException
        || failure instanceof SQLRecoverableException
        || SqlErrors.isOutage(failure)
        || QUERY_CANCELED_SQLSTATE.equals(failure.getSQLState());
  }
}
