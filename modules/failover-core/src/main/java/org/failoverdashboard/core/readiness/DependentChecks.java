package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.Dependent.DependentKind;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.api.TrackedDependent.DependentStatus;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;

/** Checks that the remembered load balancers, applications and consumers can use the cluster. */
final class DependentChecks {

  private static final String DISMISS =
      " If it was retired, dismiss it on the Clients tab or with failover dismiss-dependent.";

  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              "application-locked-out",
              Severity.HOLDS_WRITES_UP,
              "an application was active until the primary's pg_hba.conf rejected it",
              context -> summarize(context, withStatus(context, DependentStatus.LOCKED_OUT)),
              "The pg_hba.conf of the primary {name} rejects {value}.",
              "Add the missing entry on {name} and reload." + DISMISS),
          new ReadinessCheck(
              "load-balancer-lost",
              Severity.HOLDS_WRITES_UP,
              "a load balancer has stopped polling the cluster",
              context ->
                  summarize(
                      context,
                      withStatus(context, DependentStatus.LOST)
                          .filter(it -> it.kind() == DependentKind.LOAD_BALANCER)),
              "Polls from {value} have stopped, so clients there would not follow a change of primary.",
              "Check that the load balancer runs and reaches the instances. The command 'failover haproxy' prints their current addresses."
                  + DISMISS),
          new ReadinessCheck(
              "consumer-lost",
              Severity.WORTH_KNOWING,
              "a WAL consumer or logical consumer has stopped streaming",
              DependentChecks::findLostConsumers,
              "Streaming has stopped for {value}.",
              "Connect the consumer to {name}. If its slot is missing, create the slot, then take a new base backup or resynchronize the subscriber."
                  + DISMISS),
          new ReadinessCheck(
              "idle-application-refused",
              Severity.WORTH_KNOWING,
              "the primary's pg_hba.conf rejects an idle application that used an earlier primary",
              context ->
                  summarize(
                      context,
                      withStatus(context, DependentStatus.IDLE)
                          .filter(it -> isRejectedByPrimary(context, it))),
              "The pg_hba.conf of the primary {name} would reject the next connection of {value}.",
              "Add the missing entry on {name} and reload." + DISMISS),
          new ReadinessCheck(
              "consumer-refused",
              Severity.WORTH_KNOWING,
              "the pg_hba.conf of a standby that may be promoted rejects a WAL consumer or logical consumer",
              HbaRules::findRejectedConsumers,
              "{node} would reject {value} after its promotion.",
              "Copy the primary's pg_hba.conf entries for them and reload.",
              "SELECT pg_reload_conf()"),
          new ReadinessCheck(
              "slot-retains-wal",
              Severity.WORTH_KNOWING,
              "an inactive physical slot retains more than slot_limit_bytes",
              DependentChecks::findSlotsOverLimit,
              "The inactive slot {name} on {node} retains more than {value} of WAL, and can fill the disk.",
              "Start its consumer, or drop the slot if it is no longer needed.",
              "SELECT pg_drop_replication_slot('{name}')"));

  private DependentChecks() {}

  private static Stream<Dependent> withStatus(ReadinessContext context, DependentStatus status) {
    return context.deployment().dependents().stream()
        .filter(it -> it.status() == status)
        .map(TrackedDependent::dependent);
  }

  static boolean isRejectedByPrimary(ReadinessContext context, Dependent client) {
    return context.primary().filter(it -> it.access().rejects(client)).isPresent();
  }

  private static Stream<Hit> summarize(ReadinessContext context, Stream<Dependent> dependents) {
    return clusterWide(context, dependents.map(Dependent::describe));
  }

  private static Stream<Hit> clusterWide(ReadinessContext context, Stream<String> descriptions) {
    String primary = context.snapshot().primary().map(it -> it.node().name()).orElse("node");
    return HbaRules.summarize(descriptions).map(text -> Hit.clusterWide(primary, text));
  }

  static Stream<Hit> findUnknownLoadBalancers(ReadinessContext context) {
    return summarize(context, withStatus(context, DependentStatus.UNKNOWN));
  }

  private static Stream<Hit> findLostConsumers(ReadinessContext context) {
    return clusterWide(
        context,
        withStatus(context, DependentStatus.LOST)
            .filter(it -> it.kind() != DependentKind.LOAD_BALANCER)
            .map(it ->
                it.describe() + context.primary().map(primary -> cause(primary, it)).orElse("")));
  }

  private static String cause(ServerInspection primary, Dependent consumer) {
    if (!consumer.slot().isEmpty() && !SessionSurvey.hasSlot(primary, consumer)) {
      return " (the primary lacks that slot)";
    }
    return primary.access().rejects(consumer) ? " (the primary's pg_hba.conf rejects it)" : "";
  }

  private static Stream<Hit> findSlotsOverLimit(ReadinessContext context) {
    long limit = context.cluster().policy().slotLimitBytes();
    return context
        .respondingServers()
        .filter(_ -> limit > 0)
        .flatMap(server ->
            server
                .all(Kind.SLOT_RETENTION)
                .filter(slot ->
                    !server.hasActiveSlot(slot.name())
                        && position(context, server) - Long.parseLong(slot.value()) > limit)
                .map(slot -> Hit.onServer(server, slot.name(), UnitFormat.bytes(limit))));
  }

  private static long position(ReadinessContext context, ServerInspection server) {
    return context
        .snapshot()
        .observations()
        .node(server.node().id())
        .flatMap(NodeObservations::lastKnown)
        .map(it -> it.position().bytes())
        .orElse(0L);
  }
}
