package org.failoverdashboard.core.supervise;

import static org.failoverdashboard.monitoring.api.observations.FailureKind.Meaning.DEAD_AFTER_SILENCE;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.failoverdashboard.common.time.Backoff;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.supervise.ClusterSupervisor.NextEvaluation;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Probes the standbys of a suspected primary for evidence that it has failed.
 *
 * <p>Polling is fast while the evidence is likely to change: just after a failure, and around the
 * expiry of the unresponsive timeout. Otherwise it backs off to the probe interval, because a
 * suspicion can last indefinitely, for example with an untrusted certificate.
 */
final class WitnessPoller {
  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(400);
  private static final Duration FAST_WINDOW = Duration.ofSeconds(2);

  /** Polling without a delay would slow down the responses and other clusters' promotions. */
  private static final Duration MIN_DELAY = Duration.ofMillis(2);

  /**
   * Before the unresponsive timeout no response is proof, and keepalive requests need the
   * connections.
   */
  private static final Duration LIMIT_MARGIN = Duration.ofMillis(50);

  /** Up to this many suspected clusters share the polling rate of one. */
  private static final long MAX_DELAY_FACTOR = 250;

  private final SupervisorContext supervisorContext;
  private final SnapshotFactory snapshotFactory;
  private @Nullable Failure failure;
  private long failureSeenNanos;
  private long nextRoundNanos;
  private long slowRoundCount;

  WitnessPoller(SupervisorContext supervisorContext, SnapshotFactory snapshotFactory) {
    this.supervisorContext = supervisorContext;
    this.snapshotFactory = snapshotFactory;
  }

  /** Probes the witnesses if a round is due. Any delay comes first, so results are used at once. */
  NextEvaluation poll(ClusterObserved observed) throws InterruptedException {
    ClusterObservations observations = observed.observations();
    Time time = supervisorContext.time();
    long now = time.nanoTime();
    Failure current = Failure.fromObservations(observations);
    if (!current.equals(failure)) {
      failure = current;
      failureSeenNanos = now;
      nextRoundNanos = now;
    }
    boolean pollFast = now - failureSeenNanos < FAST_WINDOW.toNanos() || current.isNearLimit(now);
    if (nextRoundNanos - now > 0) {
      if (!pollFast) {
        // Do not sleep: this thread must stay free for new observations and requests.
        return NextEvaluation.WHEN_WOKEN;
      }
      if (slowRoundCount == 0) {
        time.sleep(Duration.ofNanos(nextRoundNanos - now));
      }
    }
    List<Node> witnesses =
        observations.others().stream()
            .filter(node -> node.current().isPresent())
            .map(NodeObservations::node)
            .toList();
    supervisorContext.monitors().probeNow(observations.cluster().id(), witnesses, PROBE_TIMEOUT);
    slowRoundCount = pollFast ? 0 : slowRoundCount + 1;
    Backoff backoff = new Backoff(LIMIT_MARGIN, observations.cluster().policy().probeInterval());
    now = time.nanoTime();
    nextRoundNanos =
        now + (pollFast ? fastPollDelay(current, now) : backoff.delay(slowRoundCount).toNanos());
    return NextEvaluation.AT_ONCE;
  }

  private long fastPollDelay(Failure current, long now) {
    long scaledDelay =
        MIN_DELAY.toNanos() * Math.clamp(snapshotFactory.suspected(), 1, MAX_DELAY_FACTOR);
    return Math.max(scaledDelay, Math.min(current.nanosUntilLimit(now), LIMIT_MARGIN.toNanos()));
  }

  /** Identifies one failure of the primary. Any change restarts fast polling. */
  private record Failure(
      long term, OptionalLong sinceNanos, FailureKind.@Nullable Meaning meaning, Duration limit) {
    static Failure fromObservations(ClusterObservations observations) {
      return new Failure(
          observations.cluster().term(),
          observations
              .primary()
              .map(NodeObservations::unusableSince)
              .orElseGet(OptionalLong::empty),
          observations
              .primary()
              .flatMap(NodeObservations::failure)
              .map(failed -> failed.kind().meaning())
              .orElse(null),
          observations.cluster().policy().silenceLimit());
    }

    boolean isNearLimit(long now) {
      return sinceNanos.isPresent()
          && Math.abs(sinceNanos.getAsLong() + limit.toNanos() - now) < FAST_WINDOW.toNanos();
    }

    /** Returns the nanoseconds until the unresponsive timeout expires; 0 if it does not apply. */
    long nanosUntilLimit(long now) {
      return meaning == DEAD_AFTER_SILENCE ? sinceNanos.orElse(now) + limit.toNanos() - now : 0;
    }
  }
}
