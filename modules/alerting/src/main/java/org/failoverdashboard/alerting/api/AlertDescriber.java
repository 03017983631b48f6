package org.failoverdashboard.alerting.api;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AffectedCluster.LossState;
import org.failoverdashboard.alerting.api.AffectedCluster.WriteState;

/** States an alert's latest fact, whether writes work, and whether data was lost. */
public final class AlertDescriber {

  private static final int MAX_LISTED_NAMES = 12;

  private AlertDescriber() {}

  /** Returns the latest state, followed by the summary if that no longer holds. */
  public static String describe(Alert alert) {
    return alert.outcome() == null
        ? latestState(alert)
        : sentences(latestState(alert), "Previously: " + alert.summary());
  }

  public static String latestState(Alert alert) {
    String fact = alert.outcome() == null ? alert.summary() : alert.outcome().summary();
    if (alert.clusters().isEmpty()) {
      return fact;
    }
    if (alert.cluster() == null) {
      return describeShared(fact, alert.clusters());
    }
    AffectedCluster cluster = alert.clusters().getFirst();
    // Only an alert about a failover has a loss, and its summary states it.
    String loss =
        cluster.loss() == LossState.POSSIBLE && !alert.isCurrent()
            ? (cluster.lossUnverified() ? "Data loss is not yet ruled out" : "Data may be lost")
            : "";
    // A phone shows only the start of a headline, so an outage comes first.
    return switch (cluster.writes()) {
      case DOWN, BLOCKED -> sentences("Writes are down", fact, loss);
      case PARTIAL -> sentences("Some clients cannot write", fact, loss);
      case UNKNOWN -> sentences(fact, "Writes are not verified", loss);
      case WORKING -> sentences(fact, "Writes work", loss);
      case NOT_APPLICABLE -> sentences(fact, loss);
    };
  }

  private static String describeShared(String fact, List<AffectedCluster> clusters) {
    return sentences(
        fact,
        list(
            "Writes are down and failover is blocked in ",
            clusters,
            it -> it.writes() == WriteState.BLOCKED),
        list("Writes are down in ", clusters, it -> it.writes() == WriteState.DOWN),
        list("Some clients cannot write to ", clusters, it -> it.writes() == WriteState.PARTIAL),
        list("Writes are not verified in ", clusters, it -> it.writes() == WriteState.UNKNOWN),
        list(
            "Data may be lost in ",
            clusters,
            it -> it.loss() == LossState.POSSIBLE && !it.lossUnverified()),
        list("Writes work in ", clusters, it -> it.writes() == WriteState.WORKING),
        list(
            "Failed over with data loss not yet ruled out: ",
            clusters,
            AffectedCluster::lossUnverified),
        list("Failed over with no data lost: ", clusters, it -> it.loss() == LossState.EXCLUDED),
        list("Standby clusters: ", clusters, it -> it.writes() == WriteState.NOT_APPLICABLE));
  }

  private static String list(
      String prefix, List<AffectedCluster> clusters, Predicate<AffectedCluster> filter) {
    List<String> names = clusters.stream().filter(filter).map(AffectedCluster::name).toList();
    return names.isEmpty() ? "" : prefix + abbreviate(names);
  }

  /** Joins names, truncated to fit a phone notification. */
  public static String abbreviate(List<String> names) {
    String listedNames = names.stream().limit(MAX_LISTED_NAMES).collect(Collectors.joining(", "));
    return names.size() > MAX_LISTED_NAMES
        ? listedNames + " and " + (names.size() - MAX_LISTED_NAMES) + " more"
        : listedNames;
  }

  private static String sentences(String... texts) {
    return Stream.of(texts)
        .filter(it -> !it.isEmpty())
        .map(it -> it.endsWith(".") ? it : it + ".")
        .collect(Collectors.joining(" "));
  }
}
