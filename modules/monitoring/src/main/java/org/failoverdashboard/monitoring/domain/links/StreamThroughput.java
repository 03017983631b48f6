package org.failoverdashboard.monitoring.domain.links;

import java.util.List;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.LinkState;

/**
 * Whether the network carries the WAL of one replication stream. Rates are in bytes per second.
 *
 * @param state abnormal while WAL queues for the network; unknown if the stream has ended, or is
 *     behind for another reason
 * @param ongoing whether WAL queued in the last 10 seconds
 * @param awaitsRecovery whether it has lacked bandwidth, and has not kept up since
 * @param earlierRate what it delivered before WAL queued; 0 if that was not measured
 */
public record StreamThroughput(
    FaultLocation primary,
    FaultLocation standby,
    LinkState state,
    boolean ongoing,
    boolean awaitsRecovery,
    double walRate,
    double deliveredRate,
    double earlierRate,
    double lagMs) {
  String from() {
    return primary.regions().getFirst();
  }

  String to() {
    return standby.regions().getFirst();
  }

  FaultLocation link() {
    return FaultLocation.link(from(), to());
  }

  /** Returns the locations that could limit it. */
  Set<FaultLocation> locations() {
    return from().equals(to())
        ? Set.of(primary, standby)
        : Set.of(
            primary, standby, link(), FaultLocation.region(from()), FaultLocation.region(to()));
  }

  /** Whether both streams pass the location in the same direction. */
  boolean sharesBandwidth(StreamThroughput other, FaultLocation location) {
    List<String> regions = location.regions();
    boolean passes =
        switch (location.scope()) {
          case NODE -> location.equals(primary) || location.equals(standby);
          case REGION -> regions.contains(from()) != regions.contains(to());
          case LINK -> !from().equals(to()) && regions.contains(from()) && regions.contains(to());
          case INSTANCE, UNKNOWN -> false;
        };
    return passes && from().equals(regions.getFirst()) == other.from().equals(regions.getFirst());
  }

  static double sum(List<StreamThroughput> streams, ToDoubleFunction<StreamThroughput> rate) {
    return streams.stream().mapToDouble(rate).sum();
  }
}
