package org.failoverdashboard.web.live.status;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.access.api.Visible;
import org.failoverdashboard.history.api.past.BeyondHistoryException;
import org.failoverdashboard.history.api.past.Past;
import org.failoverdashboard.history.api.past.PastCluster;
import org.failoverdashboard.history.api.past.PastFleet;
import org.failoverdashboard.history.api.past.PastNode;
import org.failoverdashboard.history.api.past.PastNode.Numbers;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.web.live.status.ClusterStatus.NodeStatus;
import org.failoverdashboard.web.rest.Moments;

/**
 * Reconstructs the dashboard state for a past time, in the same format as the live state. WAL
 * positions are not recorded and are omitted.
 */
@ApplicationScoped
public class PastPictures {
  private static final String FIELD = "as_of";

  @Inject private Past past;
  @Inject private ClusterWatches watches;

  /**
   * @param asOf as it stands in an address
   * @param visible only of these clusters
   * @throws InvalidInputException when it is no moment, or one of which nothing is known
   */
  Picture at(String asOf, Visible visible) {
    Instant at = Moments.read(FIELD, asOf);
    try {
      return picture(past.fleet(at)).seenBy(visible);
    } catch (BeyondHistoryException beyond) {
      throw new InvalidInputException(FIELD, beyond.reason());
    }
  }

  /**
   * One cluster; empty when there was none of that name.
   *
   * @throws InvalidInputException when it is no moment, or one of which nothing is known
   */
  Optional<ClusterStatus> cluster(String name, String asOf) {
    Instant at = Moments.read(FIELD, asOf);
    try {
      return past.cluster(name, at).map(PastPictures::status);
    } catch (BeyondHistoryException beyond) {
      throw new InvalidInputException(FIELD, beyond.reason());
    }
  }

  private Picture picture(PastFleet fleet) {
    return new Picture(
        watches.observer(),
        List.of(),
        fleet.clusters().stream().map(PastPictures::status).toList(),
        fleet.regions(),
        fleet.incidents(),
        fleet.events(),
        List.of(),
        List.of(),
        List.of());
  }

  /** A cluster of the past in the shape of one of the present. */
  public static ClusterStatus status(PastCluster cluster) {
    return new ClusterStatus(
        cluster.id(),
        cluster.name(),
        cluster.term(),
        cluster.primary(),
        new ClusterStatus.Meaning(cluster.diagnosis(), evidence(cluster)),
        cluster.paused(),
        cluster.tags(),
        cluster.since(),
        cluster.nodes().stream().map(PastPictures::status).toList(),
        null);
  }

  private static String evidence(PastCluster cluster) {
    return cluster.watched()
        ? cluster.evidence()
        : "not monitored at that time; last seen at %s: %s"
            .formatted(cluster.changedAt(), cluster.evidence());
  }

  private static NodeStatus status(PastNode node) {
    Numbers numbers = node.numbers();
    return new NodeStatus(
        node.id(),
        node.name(),
        node.region(),
        node.role(),
        node.state(),
        node.detail(),
        node.timeline(),
        null,
        null,
        null,
        null,
        null,
        node.syncState(),
        numbers == null || isPrimary(node) ? null : numbers.lagBytes(),
        numbers == null || isPrimary(node) ? null : numbers.lagMs(),
        numbers == null ? null : numbers.roundTripMs(),
        numbers == null || numbers.roundTripMs() == null ? null : numbers.at(),
        node.since(),
        null);
  }

  private static boolean isPrimary(PastNode node) {
    return node.state() == NodeState.PRIMARY;
  }
}
