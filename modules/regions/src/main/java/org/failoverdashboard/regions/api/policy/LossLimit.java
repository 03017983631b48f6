package org.failoverdashboard.regions.api.policy;

import java.util.Optional;

/** The valid values of {@code max_loss_bytes} under {@link SynchronousGoal#BOUNDED}. */
public final class LossLimit {
  public static final long DEFAULT_BYTES = 16L << 20;

  /** Eight WAL pages. With less, a few full-page writes would already wait for the distant site. */
  public static final long MIN_BYTES = 64L << 10;

  private LossLimit() {}

  /** Returns why this limit is invalid, as text that follows the name of its field. */
  public static Optional<String> violation(long bytes) {
    if (bytes < MIN_BYTES) {
      return Optional.of(
          "must be at least %d (64 kB) with the goal bounded. Set a limit such as %d (16 MB), or use the goal domain to lose no commit"
              .formatted(MIN_BYTES, DEFAULT_BYTES));
    }
    long maxBytes = PolicyField.MAX_LOSS_BYTES.maximum();
    return bytes > maxBytes
        ? Optional.of("must be at most %d (1 TB), was %d".formatted(maxBytes, bytes))
        : Optional.empty();
  }
}
