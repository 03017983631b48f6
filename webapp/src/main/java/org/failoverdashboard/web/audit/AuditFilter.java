package org.failoverdashboard.web.audit;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.history.api.audit.AuditQuery;
import org.jspecify.annotations.Nullable;

/**
 * Unvalidated audit search input from REST or the web console. Null or empty fields are ignored.
 *
 * @param from a date or time, as is {@code to}; see {@link TimeBound}
 * @param text words that must all occur in the event
 * @param zone the time zone of dates and of times without an offset; UTC by default
 */
public record AuditFilter(
    @Nullable String actor,
    @Nullable String object,
    @Nullable String from,
    @Nullable String to,
    @Nullable String text,
    @Nullable String zone) {
  private static final int MAX_TEXT_LENGTH = 200;
  private static final int MAX_SEARCH_TERMS = 10;

  /**
   * What history is asked for, once the filter is checked.
   *
   * @param auditableClusters only of these clusters
   * @throws InvalidInputException with every field that is wrong
   */
  public AuditQuery query(VisibleClusters auditableClusters) {
    List<Violation> violations = new ArrayList<>();
    String actorFilter = parseText("actor", actor, violations);
    String objectFilter = parseText("object", object, violations);
    Instant startTime = parseBound("from", from, TimeBound.START, violations);
    Instant endTime = parseBound("to", to, TimeBound.END, violations);
    if (startTime != null && endTime != null && !startTime.isBefore(endTime)) {
      violations.add(new Violation("from", "must be before the end; the range is empty"));
    }
    List<String> searchTerms = parseSearchTerms(violations);
    InvalidInputException.throwIfAny(violations);
    AuditQuery query = new AuditQuery(actorFilter, objectFilter, startTime, endTime, searchTerms);
    return auditableClusters.everything() ? query : query.of(auditableClusters.clusters());
  }

  private List<String> parseSearchTerms(List<Violation> violations) {
    String searchText = parseText("text", text, violations);
    List<String> terms = searchText == null ? List.of() : AuditQuery.words(searchText);
    if (searchText != null && (terms.isEmpty() || terms.size() > MAX_SEARCH_TERMS)) {
      violations.add(
          new Violation(
              "text",
              "must contain 1 to "
                  + MAX_SEARCH_TERMS
                  + " words of letters and digits, was "
                  + searchText));
    }
    return terms;
  }

  private static @Nullable String parseText(
      String field, @Nullable String value, List<Violation> violations) {
    if (value == null || value.isBlank()) {
      return null;
    }
    if (value.length() > MAX_TEXT_LENGTH) {
      violations.add(new Violation(field, "must have at most " + MAX_TEXT_LENGTH + " characters"));
    }
    if (value.chars().anyMatch(Character::isISOControl)) {
      violations.add(new Violation(field, "must have no control characters"));
    }
    return value.strip();
  }

  private @Nullable Instant parseBound(
      String field, @Nullable String value, TimeBound bound, List<Violation> violations) {
    if (value == null || value.isBlank()) {
      return null;
    }
    ZoneId zoneId;
    try {
      zoneId = zone == null || zone.isBlank() ? ZoneOffset.UTC : ZoneId.of(zone.strip());
    } catch (DateTimeException e) {
      violations.add(new Violation(field, "cannot be read in the unknown time zone " + zone));
      return null;
    }
    Optional<Instant> timestamp = bound.parse(value, zoneId);
    if (timestamp.isEmpty()) {
      violations.add(
          new Violation(
              field,
              "must be a time or date between 1970 and 2200, such as 2026-11-24 12:00 or 2026-11-24"));
    }
    return timestamp.orElse(null);
  }
}
