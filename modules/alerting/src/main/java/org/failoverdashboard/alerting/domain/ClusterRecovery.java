package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.domain.RecoveryVerdict.closed;
import static org.failoverdashboard.alerting.domain.RecoveryVerdict.recovered;
import static org.failoverdashboard.alerting.domain.RecoveryVerdict.unconfirmed;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertDescriber;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.api.WalRemovalForecast;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;

/** The evidence that resolves a cluster alert. See {@link AlertRecovery}. */
record ClusterRecovery(Alert alert, ClusterAlertFacts cluster, AlertFacts facts) {
  RecoveryVerdict withoutOutage(Function<ClusterRecovery, RecoveryVerdict> evidence) {
    return ClusterImpact.writes(cluster).isInterrupted()
        ? unconfirmed("The cluster has not recovered")
        : evidence.apply(this);
  }

  RecoveryVerdict workingPrimary() {
    return onPrimary("The cluster has a working primary again");
  }

  RecoveryVerdict singlePrimary() {
    return cluster.view().nodes().stream().allMatch(ClusterAlertFacts::responds)
        ? onPrimary("Only one node accepts writes")
        : closed("No second primary is visible, but not every node responds");
  }

  RecoveryVerdict followed() {
    boolean cleared =
        cluster
            .incidentOf(alert)
            .filter(it -> Objects.equals(it.lostTransactions(), 0L))
            .isPresent();
    return streaming(
        Stream.concat(alert.nodes().stream(), standbyNames()),
        "Every standby streams from the new primary"
            + (cleared ? ". The former primary's WAL shows that no data was lost" : ""));
  }

  /** Appends the names of the alert's nodes to the observation. */
  RecoveryVerdict restored(String observation) {
    return streaming(observation + " " + AlertDescriber.abbreviate(namedStandbys().toList()));
  }

  RecoveryVerdict streaming(String observation) {
    return streaming(namedStandbys(), observation);
  }

  RecoveryVerdict onPrimary(String observation) {
    return cluster.diagnosis() == Diagnosis.Kind.FOLLOWING
        ? closed("The cluster is now a standby cluster")
        : recovered(observation);
  }

  RecoveryVerdict anyStreaming(UnaryOperator<String> observation) {
    return cluster
        .standbys()
        .filter(ClusterAlertFacts::isStreaming)
        .findFirst()
        .map(it -> recovered(observation.apply(it.name())))
        .orElseGet(() ->
            standbyNames().findAny().isEmpty()
                ? closed("No standby is in service")
                : unconfirmed("No standby is streaming"));
  }

  private Stream<String> standbyNames() {
    return cluster.standbys().map(NodeView::name);
  }

  /** An alert of an earlier version names no nodes. */
  private Stream<String> namedStandbys() {
    return alert.nodes().isEmpty() ? standbyNames() : alert.nodes().stream();
  }

  private RecoveryVerdict streaming(Stream<String> nodes, String observation) {
    return require(
            nodes,
            node -> node.state() == NodeState.PRIMARY || ClusterAlertFacts.isStreaming(node),
            "is not streaming")
        .orElseGet(() -> recovered(observation));
  }

  /**
   * Returns empty if all nodes meet the condition. No alert waits for a node that is out of
   * service.
   */
  private Optional<RecoveryVerdict> require(
      Stream<String> nodes, Predicate<NodeView> condition, String problem) {
    return nodes
        .filter(name -> cluster.node(name).filter(condition).isEmpty())
        .map(name -> failing(name, problem))
        .min(Comparator.comparing(RecoveryVerdict::ends));
  }

  private RecoveryVerdict failing(String name, String problem) {
    NodeView node = cluster.node(name).orElse(null);
    if (node == null) {
      return closed(name + " was removed from the cluster");
    }
    if (node.state() == NodeState.MAINTENANCE) {
      return closed(name + " is in maintenance");
    }
    return facts.closed().contains(node.region())
        ? closed(name + " is in an evacuated region")
        : unconfirmed(name + " " + problem);
  }

  RecoveryVerdict retention() {
    if (!SlotAlerts.isRetentionKnown(alert, cluster)) {
      return unconfirmed("The WAL retention is unknown");
    }
    if (WalRemovalForecast.of(cluster.view(), cluster.readiness(), facts.at()).stream()
        .anyMatch(it ->
            it.state() == WalRemovalForecast.WalRetentionState.LOST
                && namedStandbys().anyMatch(it.node()::equals))) {
      return closed("The WAL that the standby needs is no longer retained");
    }
    return require(alert.nodes().stream(), _ -> true, "")
        .orElseGet(() -> recovered("The standby's WAL is within its retention"));
  }

  RecoveryVerdict managed(String observation, Input... inputs) {
    if (cluster.view().paused()) {
      return unconfirmed("Automatic failover is paused");
    }
    return cluster.isMonitorOnly()
        ? inspected(closed("The cluster is only monitored"))
        : passed(observation, inputs);
  }

  RecoveryVerdict dependent(String observation, Input... inputs) {
    List<TrackedDependent> named =
        cluster.dependents().stream()
            .filter(it ->
                it.firstSeenAt().isBefore(alert.openedAt())
                    && alert
                        .subject()
                        .equals(FindingAlerts.subject(cluster, it.dependent().name())))
            .toList();
    if (named.stream().anyMatch(it -> it.status().hasFinding())) {
      return unconfirmed("The state of the client is unknown");
    }
    return named.stream().anyMatch(it -> it.since().isAfter(alert.openedAt()))
        ? passed(observation, inputs)
        : inspected(closed("The client was dismissed or replaced, or has expired"));
  }

  /** A check that could not read one of its inputs has not passed. */
  RecoveryVerdict passed(String observation, Input... inputs) {
    return inspected(
        Stream.concat(unverified(), cluster.findings())
            .filter(it -> Stream.of(inputs).anyMatch(it.hiddenInputs()::contains))
            .findFirst()
            .map(it -> closed("No recovery can be confirmed. " + it.consequence()))
            .or(() -> require(alert.nodes().stream(), this::isInspected, "cannot be checked"))
            .orElseGet(() -> recovered(observation)));
  }

  RecoveryVerdict inspected(RecoveryVerdict verdict) {
    return cluster.readiness() != null
            && (cluster.diagnosis() == Diagnosis.Kind.FOLLOWING
                || cluster.primary().filter(this::isInspected).isPresent())
        ? verdict
        : unconfirmed("The primary has not been checked again");
  }

  private boolean isInspected(NodeView node) {
    return ClusterAlertFacts.responds(node)
        && unverified()
            .noneMatch(
                it -> it.hiddenInputs().contains(Input.SERVER) && node.name().equals(it.node()));
  }

  private Stream<Finding> unverified() {
    return Stream.ofNullable(cluster.readiness()).flatMap(it -> it.unverified().stream());
  }
}
