package org.failoverdashboard.web.rest;

import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.QueryParam;
import java.time.Duration;
import java.time.Instant;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.history.api.charts.ChartService;
import org.jspecify.annotations.Nullable;

/**
 * The time range and resolution parameters of a chart. They are parsed here so that invalid values
 * get a descriptive 400 response.
 */
public class RangeQuery {
  private static final Duration DEFAULT_RANGE = Duration.ofHours(1);
  private static final Duration MAX_RANGE = Duration.ofDays(3_660);

  @QueryParam("from")
  @Parameter(
      description = "ISO-8601, such as 2026-11-24T12:00:00Z. Default: one hour before `to`",
      schema = @Schema(type = SchemaType.STRING, format = "date-time"))
  @Nullable String from;

  @QueryParam("to")
  @Parameter(
      description = "ISO-8601. Default: now",
      schema = @Schema(type = SchemaType.STRING, format = "date-time"))
  @Nullable String to;

  @QueryParam("points")
  @DefaultValue("500")
  @Parameter(
      description = "Maximum number of points",
      schema = @Schema(type = SchemaType.INTEGER, minimum = "1", maximum = "5000"))
  String points = "500";

  /**
   * What was asked for.
   *
   * @param from before {@code to}
   */
  record Range(Instant from, Instant to, int points) {}

  /**
   * @param now what stands for a missing end
   * @throws InvalidInputException when a value is none, or the range ends before it begins
   */
  Range parse(Instant now) {
    Instant end = to == null ? now : TimestampParser.read("to", to);
    Instant start = from == null ? end.minus(DEFAULT_RANGE) : TimestampParser.read("from", from);
    if (!start.isBefore(end)) {
      throw new InvalidInputException(
          "from", "must be before `to`; the range from " + start + " to " + end + " is empty");
    }
    if (Duration.between(start, end).compareTo(MAX_RANGE) > 0) {
      throw new InvalidInputException(
          "from", "must not be more than " + MAX_RANGE.toDays() + " days before `to`");
    }
    return new Range(
        start, end, PageQuery.parseWholeNumber("points", points, ChartService.MAX_POINTS));
  }
}
