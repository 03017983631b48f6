package org.failoverdashboard.failover.domain;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.common.postgres.Lsn;

/**
 * The recent states of a primary's physical slots. It decides which slots the consumers of failover
 * slots wait for, and which standbys have everything that those consumers have received.
 *
 * @param samples the newest first; only the last can be older than {@link #LAG_LIMIT}
 */
public record SlotProgress(List<Sample> samples) {
  public static final SlotProgress NONE = new SlotProgress(List.of());

  /** How long consumers wait for a standby that is disconnected or behind. */
  public static final Duration LAG_LIMIT = Duration.ofSeconds(10);

  /** The primary's state at one time. */
  public record Sample(long nanos, ServerSlotState primary) {}

  /** Starts again after a gap, during which an operation may have disconnected the standbys. */
  public SlotProgress with(long nanos, ServerSlotState primary) {
    List<Sample> kept = new ArrayList<>(List.of(new Sample(nanos, primary)));
    if (!samples.isEmpty() && isRecent(samples.getFirst(), nanos)) {
      for (int i = 0; i < samples.size() && isRecent(kept.getLast(), nanos); i++) {
        kept.add(samples.get(i));
      }
    }
    return new SlotProgress(List.copyOf(kept));
  }

  private static boolean isRecent(Sample sample, long nanos) {
    return nanos - sample.nanos() < LAG_LIMIT.toNanos();
  }

  /** A slot is listed once its standby has caught up, and stays until the standby is lost. */
  public boolean shouldList(String slot) {
    ServerSlotState now = samples.getFirst().primary();
    if (!now.awaited().contains(slot)) {
      return isActive(now, slot)
          && (samples.size() == 1 || hasReached(slot, samples.get(1).primary().flushed()));
    }
    Sample oldest = samples.getLast();
    return isRecent(oldest, samples.getFirst().nanos())
        || (hasReached(slot, oldest.primary().flushed())
            && samples.stream().anyMatch(it -> isActive(it.primary(), slot)));
  }

  /**
   * Whether no consumer is ahead of the slot's standby. A consumer may have been ahead when the
   * slot was listed, so the standby must first reach a position that was read after that.
   *
   * @param protectedBefore whether this was already established
   */
  public boolean protects(String slot, boolean protectedBefore) {
    return samples.stream()
        .map(Sample::primary)
        .takeWhile(it -> it.awaited().contains(slot))
        .anyMatch(it -> protectedBefore || hasReached(slot, it.flushed()));
  }

  private boolean hasReached(String slot, Lsn position) {
    return samples
        .getFirst()
        .primary()
        .slot(slot)
        .filter(it -> !it.lost() && it.restart() != null && it.restart().compareTo(position) >= 0)
        .isPresent();
  }

  private static boolean isActive(ServerSlotState primary, String slot) {
    return primary.slot(slot).filter(it -> it.active() && !it.lost()).isPresent();
  }
}
