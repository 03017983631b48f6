package org.failoverdashboard.web.log;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.ExceptionCauses;
import org.jspecify.annotations.Nullable;

/**
 * Groups and counts logged errors by cause. It keeps at most {@value #MAX_GROUPS} groups and evicts
 * the least recently seen.
 */
public final class ErrorGroups {
  static final int MAX_GROUPS = 200;
  private static final int MAX_MESSAGE_LENGTH = 500;
  private static final int MAX_STACK_FRAMES = 12;
  private static final String OWN_PACKAGE_PREFIX = "org.failoverdashboard.";

  /**
   * Log records with the same cause. It and its enclosing class are public for Faces expressions.
   *
   * @param message of the latest record
   * @param cause the root exception class, if any
   * @param place the first application frame, if any
   * @param trace the top frames of the latest record
   */
  public record Group(
      String logger,
      String message,
      @Nullable String cause,
      @Nullable String place,
      long count,
      Instant firstAt,
      Instant lastAt,
      List<String> trace) {}

  private record Key(String what, @Nullable String place) {}

  private final Map<Key, Group> groups = new HashMap<>();

  /** Errors, and warnings about something that was thrown. */
  static boolean isError(LogRecord line) {
    int level = line.getLevel().intValue();
    return level >= Level.SEVERE.intValue()
        || (level >= Level.WARNING.intValue() && line.getThrown() != null);
  }

  /**
   * @param message the formatted message
   */
  synchronized void add(LogRecord line, String message) {
    Throwable first = line.getThrown() == null ? null : ExceptionCauses.root(line.getThrown());
    String loggerName = String.valueOf(line.getLoggerName());
    String location = first == null ? null : findLocation(first).orElse(null);
    // What is written has parameters in it that differ each time; its pattern has not.
    Key key =
        new Key(
            first == null ? loggerName + line.getMessage() : first.getClass().getName(), location);
    Group existingGroup = groups.get(key);
    if (existingGroup == null && groups.size() >= MAX_GROUPS) {
      groups.entrySet().stream()
          .min(Comparator.comparing(entry -> entry.getValue().lastAt()))
          .map(Map.Entry::getKey)
          .ifPresent(groups::remove);
    }
    groups.put(
        key,
        new Group(
            loggerName,
            message.length() > MAX_MESSAGE_LENGTH
                ? message.substring(0, MAX_MESSAGE_LENGTH) + "…"
                : message,
            first == null ? null : first.getClass().getName(),
            location,
            existingGroup == null ? 1 : existingGroup.count() + 1,
            existingGroup == null ? line.getInstant() : existingGroup.firstAt(),
            line.getInstant(),
            first == null
                ? List.of()
                : Stream.of(first.getStackTrace())
                    .limit(MAX_STACK_FRAMES)
                    .map(StackTraceElement::toString)
                    .toList()));
  }

  /** The last seen first. */
  synchronized List<Group> all() {
    return groups.values().stream().sorted(Comparator.comparing(Group::lastAt).reversed()).toList();
  }

  private static Optional<String> findLocation(Throwable thrown) {
    return Stream.of(thrown.getStackTrace())
        .filter(frame -> frame.getClassName().startsWith(OWN_PACKAGE_PREFIX))
        .map(frame ->
            frame.getClassName().substring(frame.getClassName().lastIndexOf('.') + 1)
                + "."
                + frame.getMethodName())
        .findFirst();
  }
}
