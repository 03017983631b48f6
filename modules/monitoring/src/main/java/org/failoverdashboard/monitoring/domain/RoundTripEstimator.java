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
  private static final Duration SAMPLE_WINDOW = Duration.ofSeconds(30);
  private static final int MAX_SAMPLES = 150;
  private static final int PERCENTILE = 90;
  private static final int LATEST_SAMPLE_COUNT = 3;

  /** The timeout without recent samples, sufficient for any healthy intercontinental link. */
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(1);

  /** On a slower link, a failure cannot be distinguished from a late packet. */
  private static final Duration MAX_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration MIN_TIMEOUT = Duration.ofMillis(100);

  /** The time that a primary gets to respond, beyond the network delay. */
  private static final Duration RESPONSE_MARGIN = Duration.ofMillis(500);

  private record Way(NodeId primary, NodeId standby) {}

  private record Measured(Duration roundTrip, long atNanos) {
    boolean isRecent(long nowNanos) {
      return nowNanos - atNanos <= SAMPLE_WINDOW.toNanos();
    }
  }

  private final Map<Way, List<Measured>> samplesByLink = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> sampledAt = new ConcurrentHashMap<>();

  /** Records the samples from the primary's latest response, once per response. */
  public void addSamples(ClusterObservations observations) {
    Observation response =
        observations
            .primary()
            .filter(primary -> primary.current().isPresent())
            .map(NodeObservations::lastAnswer)
            .orElse(null);
    if (response == null
        || Objects.equals(sampledAt.put(response.node(), response.atNanos()), response.atNanos())) {
      return;
    }
    response.answer().stream()
        .flatMap(state -> state.senders().stream())
        .filter(sender -> sender.state().equals("streaming") && sender.writeLag() != null)
        .forEach(sender ->
            observations.nodesWithApplicationName(sender.name()).stream()
                .findFirst()
                .ifPresent(standby -> addSamples(response, standby.node(), sender)));
  }

  /**
   * Returns the {@code wal_receiver_timeout} for checking an unresponsive primary: half the silence
   * limit, or longer if three round trips and a margin need it.
   */
  public Duration receiverTimeout(ClusterObservations observations, Node standby, long nowNanos) {
    Duration halfTimeout = observations.cluster().policy().silenceLimit().dividedBy(2);
    Duration margin = Collections.min(List.of(halfTimeout, RESPONSE_MARGIN));
    Duration estimatedTimeout =
        observations
            .primary()
            .flatMap(primary -> estimateRoundTrip(primary.node(), standby, nowNanos))
            .map(roundTrip ->
                Collections.max(List.of(halfTimeout, margin.plus(roundTrip.multipliedBy(3)))))
            .orElse(DEFAULT_TIMEOUT);
    return Collections.max(
        List.of(MIN_TIMEOUT, Collections.min(List.of(estimatedTimeout, MAX_TIMEOUT))));
  }

  /** Returns the estimate; empty without recent samples. */
  Optional<Duration> estimateRoundTrip(Node primary, Node standby, long nowNanos) {
    List<Duration> recentSamples =
        samplesByLink.getOrDefault(new Way(primary.id(), standby.id()), List.of()).stream()
            .filter(it -> it.isRecent(nowNanos))
            .map(Measured::roundTrip)
            .toList();
    Stream<Duration> last =
        recentSamples.stream().skip(Math.max(0, recentSamples.size() - LATEST_SAMPLE_COUNT));
    return Stream.concat(percentile(recentSamples).stream(), last).max(Comparator.naturalOrder());
  }

  private static Optional<Duration> percentile(List<Duration> samples) {
    int rank = Math.ceilDiv(samples.size() * PERCENTILE, 100);
    return samples.stream().sorted().skip(Math.max(0, rank - 1)).findFirst();
  }

  private void addSamples(Observation response, Node standby, Sender sender) {
    Measured now = new Measured(Objects.requireNonNull(sender.writeLag()), response.atNanos());
    samplesByLink.merge(
        new Way(response.node(), standby.id()),
        List.of(now),
        (before, _) -> appendSample(before, now));
  }

  private static List<Measured> appendSample(List<Measured> before, Measured now) {
    if (before.getLast().atNanos() == now.atNanos()) {
      return before;
    }
    // Expired samples are filtered when they are read, which is rare.
    List<Measured> samples = new ArrayList<>(before);
    if (samples.size() == MAX_SAMPLES) {
      samples.removeFirst();
    }
    samples.add(now);
    return samples;
  }
}
