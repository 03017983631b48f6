package org.failoverdashboard.access.domain;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/** Parses and range-checks a duration setting such as {@code PT2H} or {@code P7D}. */
record DurationSetting(String name, Duration usual, Duration shortest, Duration longest) {
  /**
   * @param text the configured value; empty for the default
   * @throws IllegalArgumentException if the value is invalid
   */
  Duration read(Optional<String> text) {
    Optional<String> said = text.map(String::strip).filter(given -> !given.isEmpty());
    return said.map(this::parsed).orElse(usual);
  }

  private Duration parsed(String said) {
    try {
      Duration length = Duration.parse(said);
      if (length.compareTo(shortest) >= 0 && length.compareTo(longest) <= 0) {
        return length;
      }
    } catch (DateTimeParseException nonsense) {
      // Reported below.
    }
    throw new IllegalArgumentException(
        "%s \"%s\" must be a duration from %s to %s. Correct it, or unset it to use %s"
            .formatted(name, said, shortest, longest, usual));
  }
}
