package org.failoverdashboard.group.domain;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.time.Time;

/**
 * Decides when to restart a Ratis that runs but does not work. Each restart doubles the timeouts,
 * so that a fault of all members does not cause constant elections.
 */
public final class RaftWatchdog {
  private static final Duration ISOLATION_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration RESET_DELAY = Duration.ofMinutes(2);
  private static final int MAX_FACTOR = 32;

  /**
   * @param leads also before the first commit of its term
   * @param hasLeader whether it is a ready leader, or has just heard a leader
   * @param upToDate whether it has applied its log and the current state
   */
  public record Sample(boolean leads, boolean hasLeader, boolean upToDate, long appliedIndex) {
    public boolean works() {
      return hasLeader && upToDate;
    }
  }

  private final Stagnation isolation;
  private final Stagnation progress;
  private int factor = 1;
  private long restarts;

  public RaftWatchdog(Time time) {
    isolation = new Stagnation(time);
    progress = new Stagnation(time);
  }

  /** Gives a new Ratis the full timeouts. */
  public void restarted() {
    restarts++;
  }

  /**
   * Returns the reason for a restart.
   *
   * @param reachesMajority on both ports, and with large packets
   */
  public Optional<String> observe(Sample sample, boolean reachesMajority) {
    // Raft's small heartbeats can keep a leader in office that cannot plan or replicate.
    boolean isolated = sample.leads() && !reachesMajority;
    boolean stalled = !sample.works() && reachesMajority;
    Duration isolationAge = isolation.observe(List.of(restarts, isolated));
    Duration progressAge =
        progress.observe(List.of(restarts, sample.works(), reachesMajority, sample.appliedIndex()));
    if (isolated && isolationAge.compareTo(ISOLATION_TIMEOUT.multipliedBy(factor)) > 0) {
      return restart("it leads but does not reach the other members");
    }
    if (stalled && progressAge.compareTo(PROGRESS_TIMEOUT.multipliedBy(factor)) > 0) {
      return restart("it makes no progress");
    }
    if (sample.works() && reachesMajority && progressAge.compareTo(RESET_DELAY) > 0) {
      factor = 1;
    }
    return Optional.empty();
  }

  private Optional<String> restart(String reason) {
    factor = Math.min(2 * factor, MAX_FACTOR);
    return Optional.of(reason);
  }
}
