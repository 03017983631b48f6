package org.failoverdashboard.faults;

import org.failoverdashboard.common.events.DomainEvent;

/**
 * An event emitted by a test instance.
 *
 * @param actor the rule or instance that caused it
 */
record EmittedEvent(String type, String actor, String reason, String payload) {
  private static final String MARK = "told\t";

  static EmittedEvent of(DomainEvent event) {
    return new EmittedEvent(
        event.type(), event.actor().name(), event.reason(), event.payload().toString());
  }

  /** One line for the log of a process. */
  String line() {
    return MARK + String.join("\t", plain(type), plain(actor), plain(reason), plain(payload));
  }

  static boolean isLine(String line) {
    return line.startsWith(MARK);
  }

  static EmittedEvent parse(String line) {
    String[] words = line.split("\t", -1);
    return new EmittedEvent(words[1], words[2], words[3], words[4]);
  }

  private static String plain(String text) {
    return text.replaceAll("\\s+", " ");
  }
}
