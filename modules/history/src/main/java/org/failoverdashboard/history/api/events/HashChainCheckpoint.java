package org.failoverdashboard.history.api.events;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A checkpoint of all hash chains at one position of the event store.
 *
 * @param position the position of the newest event; 0 for an empty store
 * @param digest SHA-256 over the name, last version and last hash of every stream, in lower-case
 *     hexadecimal
 */
public record HashChainCheckpoint(long position, String digest) {
  private static final Pattern TEXT_PATTERN = Pattern.compile("(\\d{1,18}):([0-9a-f]{64})");

  /** Reads what {@link #toString} wrote; empty for anything else. */
  public static Optional<HashChainCheckpoint> parse(String text) {
    Matcher matcher = TEXT_PATTERN.matcher(text.strip());
    return matcher.matches()
        ? Optional.of(new HashChainCheckpoint(Long.parseLong(matcher.group(1)), matcher.group(2)))
        : Optional.empty();
  }

  @Override
  public String toString() {
    return position + ":" + digest;
  }
}
