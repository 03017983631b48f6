package org.failoverdashboard.faults;

import org.failoverdashboard.common.events.DomainEvent;

/**
 * An event emitted by a test instance.
 *
 * @param actor the rule or instance that caused it
 */
record EmittedEvent(String type, String actor, String reason, String payload) {
  private static final String LINE_PREFIX = "told\t";

  static EmittedEvent from(DomainEvent event) {
    return new EmittedEvent(
        event.type(), event.actor().name(), event.reason(), event.payload().toString());
  }

  /** One line for the log of a process. */
  String toLogLine() {
    return LINE_PREFIX
        + String.join(
            "\t",
            normalizeWhitespace(type),
            normalizeWhitespace(actor),
            normalizeWhitespace(reason),
            normalizeWhitespace(payload));
  }

  static boolean isEventLine(String line) {
    return line.startsWith(LINE_PREFIX);
  }

  static EmittedEvent parse(String line) {
    String[] fields = line.split("\t", -1);
    return new EmittedEvent(fields[1], fields[2], fields[3], fields[4]);
  }

  private static String normalizeWhitespace(String text) {
    return text.replaceAll("\\s+", " ");
  }
}
