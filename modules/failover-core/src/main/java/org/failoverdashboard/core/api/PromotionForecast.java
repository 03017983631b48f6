package org.failoverdashboard.core.api;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What the supervisor would do about an assumed failure.
 *
 * @param actsIn the delay before the automatic failover; null if it is immediate or does not start
 * @param caveat for {@code ATTEMPTED}, why the failover may fail; for {@code AUTOMATIC}, why
 *     clients may be unable to write afterward; otherwise null
 */
public record PromotionForecast(
    Decision decision, PromotionMode mode, @Nullable Duration actsIn, @Nullable Finding caveat) {
  /** How a failed primary is replaced. It says nothing about the clients. */
  public enum PromotionMode {
    AUTOMATIC,
    /** A failover starts automatically, but a readiness finding may make it fail or be refused. */
    ATTEMPTED,
    /** The rules start no failover. */
    MANUAL,
    /** No failover starts until a user approves the candidate. */
    ON_APPROVAL;

    public boolean startsByItself() {
      return this == AUTOMATIC || this == ATTEMPTED;
    }
  }

  /** Says what happens to the candidate, or why no failover starts. */
  public String describe() {
    String candidate = decision.bestCandidate().map(it -> it.node().name()).orElse("");
    return switch (mode) {
      case AUTOMATIC ->
          candidate
              + " is promoted automatically"
              + (caveat == null ? "" : ", but clients may be unable to write");
      case ATTEMPTED -> "a failover to " + candidate + " starts automatically, but may fail";
      case MANUAL -> decision.reason();
      case ON_APPROVAL ->
          candidate
              + " is promoted on approval"
              + (decision.vetoes().stream()
                      .anyMatch(it -> it.guard().equals("control-database-down"))
                  ? ", with failover emergency-failover, because the control database would be lost too"
                  : "");
    };
  }
}
