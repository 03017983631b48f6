package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ServerState.Sender;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Estimates the network round trip between a primary and each standby from {@code write_lag}. The
 * estimate is the larger of the 90th percentile over 30 s and the last three samples. PostgreSQL
 * reports the value only while WAL flows, and it is inflated during catch-up.
 *
 * <p>The percentile ignores spikes after a promotion, which would delay failure detection. The last
 * samples keep a link that has just become slow from being mistaken for a failed one.
 */
public final class RoundTripEstimator {
  private static final Duration REMEMBERED = Duration.ofSeconds(30);
  private static final int MOST_REMEMBERED = 150;
  private static final int USUALLY_PERCENT = 90;
  private static final int LAST = 3;

  /** The timeout without recent samples, sufficient for any healthy intercontinental link. */
  private static final Duration UNMEASURED = Duration.ofSeconds(1);

  /** On a slower link, a failure cannot be distinguished from a late packet. */
  private static final Duration LONGEST = Duration.ofSeconds(5);

  private static final Duration SHORTEST = Duration.ofMillis(100);

  /** The time that a primary gets to respond, beyond the network delay. */
  private static final Duration MARGIN = Duration.ofMillis(500);

  private record Way(NodeId primary, NodeId standby) {}

  private record Measured(Duration roundTrip, long atNanos) {
    boolean lately(long nowNanos) {
      return nowNanos - atNanos <= REMEMBERED.toNanos();
    }
  }

  private final Map<Way, List<Measured>> measured = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> sampledAt = new ConcurrentHashMap<>();

  /** Records the samples from the primary's latest response, once per response. */
  public void addSamples(ClusterObservations seen) {
    Observation answer =
        seen.primary()
            .filter(primary -> primary.current().isPresent())
            .map(NodeObservations::lastAnswer)
            .orElse(null);
    if (answer == null
        || Objects.equals(sampledAt.put(answer.node(), answer.atNanos()), answer.atNanos())) {
      return;
    }
    answer.answer().stream()
        .flatMap(state -> state.senders().stream())
        .filter(sender -> sender.state().equals("streaming") && sender.writeLag() != null)
        .forEach(sender ->
            seen.nodesWithApplicationName(sender.name()).stream()
                .findFirst()
                .ifPresent(standby -> addSamples(answer, standby.node(), sender)));
  }

  /**
   * Returns the {@code wal_receiver_timeout} for checking an unresponsive primary: half the silence
   * limit, or longer if three round trips and a margin need it.
   */
  public Duration receiverTimeout(ClusterObservations seen, Node standby, long nowNanos) {
    Duration near = seen.cluster().policy().silenceLimit().dividedBy(2);
    Duration margin = Collections.min(List.of(near, MARGIN));
    Duration wanted =
        seen.primary()
            .flatMap(primary -> between(primary.node(), standby, nowNanos))
            .map(
                roundTrip -> Collections.max(List.of(near, margin.plus(roundTrip.multipliedBy(3)))))
            .orElse(UNMEASURED);
    return Collections.max(List.of(SHORTEST, Collections.min(List.of(wanted, LONGEST))));
  }

  /** Returns the estimate; empty without recent samples. */
  Optional<Duration> between(Node primary, Node standby, long nowNanos) {
    List<Duration> lately =
        measured.getOrDefault(new Way(primary.id(), standby.id()), List.of()).stream()
            .filter(it -> it.lately(nowNanos))
            .map(Measured::roundTrip)
            .toList();
    Stream<Duration> last = lately.stream().skip(Math.max(0, lately.size() - LAST));
    return Stream.concat(usual(lately).stream(), last).max(Comparator.naturalOrder());
  }

  private static Optional<Duration> usual(List<Duration> all) {
    int usually = Math.ceilDiv(all.size() * USUALLY_PERCENT, 100);
    return all.stream().sorted().skip(Math.max(0, usually - 1)).findFirst();
  }

  private void addSamples(Observation answer, Node standby, Sender sender) {
    Measured now = new Measured(Objects.requireNonNull(sender.writeLag()), answer.atNanos());
    measured.merge(
        new Way(answer.node(), standby.id()), List.of(now), (before, _) -> with(before, now));
  }

  private static List<Measured> with(List<Measured> before, Measured now) {
    if (before.getLast().atNanos() == now.atNanos()) {
      return before;
    }
    // Expired samples are filtered when they are read, which is rare.
    List<Measured> all = new ArrayList<>(before);
    if (all.size() == MOST_REMEMBERED) {
      all.removeFirst();
    }
    all.add(now);
    return all;
  }
}
