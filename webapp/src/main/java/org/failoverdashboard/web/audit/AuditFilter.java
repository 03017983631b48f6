package org.failoverdashboard.web.audit;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.history.api.audit.AuditQuery;
import org.failoverdashboard.web.rest.TimestampParser;
import org.jspecify.annotations.Nullable;

/**
 * Unvalidated audit search input from REST or the web console. Null or empty fields are ignored.
 *
 * @param from a time such as 2026-11-24T12:00:00Z, as is {@code to}
 * @param text words that must all occur in the event
 */
public record AuditFilter(
    @Nullable String actor,
    @Nullable String object,
    @Nullable String from,
    @Nullable String to,
    @Nullable String text) {
  private static final int LONGEST = 200;
  private static final int MOST_WORDS = 10;

  /**
   * What history is asked for, once the filter is checked.
   *
   * @param audited only of these clusters
   * @throws InvalidInputException with every field that is wrong
   */
  public AuditQuery query(VisibleClusters audited) {
    List<Violation> wrong = new ArrayList<>();
    String by = text("actor", actor, wrong);
    String about = text("object", object, wrong);
    Instant begin = at("from", from, wrong);
    Instant end = at("to", to, wrong);
    if (begin != null && end != null && !begin.isBefore(end)) {
      wrong.add(new Violation("from", "must be before `to`; the range is empty"));
    }
    List<String> words = words(wrong);
    InvalidInputException.throwIfAny(wrong);
    AuditQuery all = new AuditQuery(by, about, begin, end, words);
    return audited.everything() ? all : all.of(audited.clusters());
  }

  private List<String> words(List<Violation> wrong) {
    String given = text("text", text, wrong);
    List<String> words = given == null ? List.of() : AuditQuery.words(given);
    if (given != null && (words.isEmpty() || words.size() > MOST_WORDS)) {
      wrong.add(
          new Violation(
              "text",
              "must contain 1 to " + MOST_WORDS + " words of letters and digits, was " + given));
    }
    return words;
  }

  private static @Nullable String text(
      String field, @Nullable String given, List<Violation> wrong) {
    if (given == null || given.isBlank()) {
      return null;
    }
    if (given.length() > LONGEST) {
      wrong.add(new Violation(field, "must have at most " + LONGEST + " characters"));
    }
    if (given.chars().anyMatch(Character::isISOControl)) {
      wrong.add(new Violation(field, "must have no control characters"));
    }
    return given.strip();
  }

  private static @Nullable Instant at(String field, @Nullable String given, List<Violation> wrong) {
    if (given == null || given.isBlank()) {
      return null;
    }
    Optional<Instant> at = TimestampParser.parse(given.strip());
    if (at.isEmpty()) {
      wrong.add(new Violation(field, TimestampParser.errorMessage(given)));
    }
    return at.orElse(null);
  }
}
