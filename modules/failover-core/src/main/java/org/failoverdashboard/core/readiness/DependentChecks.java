package org.failoverdashboard.core.readiness;

import static java.time.Duration.ofSeconds;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static org.failoverdashboard.core.api.Finding.Severity.HOLDS_WRITES_UP;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.Condition.Fix;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.Dependent.DependentKind;
import org.failoverdashboard.core.api.FindingAlert.Evidence;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.api.TrackedDependent.DependentStatus;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;

/** Checks that the remembered load balancers, applications and consumers can use the cluster. */
final class DependentChecks {

  private static final String DISMISS =
      " If it was retired, dismiss it on the Clients tab or with failover dismiss-dependent.";

  /** Two rounds drop the slot of a node, and one readiness check notices that. */
  private static final Duration DROP_DELAY = ofSeconds(100);

  static final List<ReadinessCheck> CHECKS =
      List.of(
          check("application-locked-out", HOLDS_WRITES_UP)
              .needs(Input.CLIENTS, Input.HBA_RULES)
              .detect(context ->
                  byName(context, withStatus(context, DependentStatus.LOCKED_OUT), _ -> ""))
              .texts(
                  "an application was active until the primary's pg_hba.conf rejected it",
                  "The pg_hba.conf of the primary {name} rejects {value}.",
                  "Add the missing entry on {name} and reload." + DISMISS)
              .traits(Trait.LOCKS_OUT_CLIENTS)
              .urgent("Application locked out")
              .fixedBy(Fix.SHOW_DEPENDENTS)
              .critical(
                  ofSeconds(2),
                  Evidence.DEPENDENT_RETURNS,
                  "pg_hba.conf admits the application again"),
          check("load-balancer-lost", HOLDS_WRITES_UP)
              .detect(context ->
                  byName(
                      context,
                      withStatus(context, DependentStatus.LOST)
                          .filter(it -> it.kind() == DependentKind.LOAD_BALANCER),
                      _ -> ""))
              .texts(
                  "a load balancer has stopped polling the cluster",
                  "Polls from {value} have stopped, so clients there would not follow a change of primary.",
                  "Check that the load balancer runs and reaches the instances. The command 'failover haproxy' prints their current addresses."
                      + DISMISS)
              .hides(Input.POLLS)
              .outageAfterPromoting(ReadinessCheck::anyStandby)
              .urgent("Load balancer lost")
              .fixedBy(Fix.SHOW_DEPENDENTS)
              .warning(ofSeconds(15), Evidence.DEPENDENT_RETURNS, "The load balancer polls again"),
          check("consumer-lost", WORTH_KNOWING)
              .needs(Input.SESSIONS, Input.CLIENTS)
              .detect(DependentChecks::findLostConsumers)
              .texts(
                  "a WAL consumer or logical consumer has not streamed for 40 s",
                  "Streaming has stopped for {value}.",
                  "Connect the consumer to {name}. If its slot is missing, create the slot, then take a new base backup or resynchronize the subscriber."
                      + DISMISS)
              .important("Consumer lost")
              .fixedBy(Fix.SHOW_DEPENDENTS)
              .warning(ofSeconds(2), Evidence.DEPENDENT_RETURNS, "The consumer streams again"),
          check("idle-application-refused", WORTH_KNOWING)
              .detect(context ->
                  summarize(
                      context,
                      withStatus(context, DependentStatus.IDLE)
                          .filter(it -> isRejectedByPrimary(context, it))))
              .texts(
                  "the primary's pg_hba.conf rejects an idle application that used an earlier primary",
                  "The pg_hba.conf of the primary {name} would reject the next connection of {value}.",
                  "Add the missing entry on {name} and reload." + DISMISS)
              .important("Primary rejects clients")
              .fixedBy(Fix.SHOW_DEPENDENTS),
          check("consumer-refused", WORTH_KNOWING)
              .needs(Input.HBA_RULES)
              .detect(HbaRules::findRejectedConsumers)
              .texts(
                  "the pg_hba.conf of a standby that may be promoted rejects a WAL consumer or logical consumer",
                  "{node} would reject {value} after its promotion.",
                  "Copy the primary's pg_hba.conf entries for them and reload.")
              .sql("SELECT pg_reload_conf()")
              .traits(Trait.REDUCES_SERVICE),
          check("slot-retains-wal", WORTH_KNOWING)
              .detect(DependentChecks::findSlotsOverLimit)
              .texts(
                  "an inactive physical slot retains more than slot_limit_bytes",
                  "The inactive slot {name} on {node} retains more than {value} of WAL, and can fill the disk.",
                  "Start its consumer, or drop the slot if it is no longer needed.")
              .sql("SELECT pg_drop_replication_slot('{name}')")
              .important("Slot retains WAL")
              .warning(
                  DROP_DELAY,
                  Evidence.CHECK_PASSES,
                  "The slot is in use, dropped or within the limit"));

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
    return HbaRules.summarize(dependents.map(Dependent::describe))
        .map(text -> Hit.clusterWide(primaryName(context), text));
  }

  /** Each gets its own finding and alert, so that an acknowledged one does not hide the next. */
  private static Stream<Hit> byName(
      ReadinessContext context, Stream<Dependent> dependents, Function<Dependent, String> cause) {
    return dependents
        .collect(groupingBy(Dependent::name, TreeMap::new, toList()))
        .entrySet()
        .stream()
        .flatMap(group ->
            HbaRules.summarize(group.getValue().stream().map(it -> it.describe() + cause.apply(it)))
                .map(text ->
                    new Hit(Optional.empty(), primaryName(context), text, group.getKey(), null)));
  }

  private static String primaryName(ReadinessContext context) {
    return context.snapshot().primary().map(it -> it.node().name()).orElse("node");
  }

  static Stream<Hit> findUnknownLoadBalancers(ReadinessContext context) {
    return summarize(context, withStatus(context, DependentStatus.UNKNOWN));
  }

  private static Stream<Hit> findLostConsumers(ReadinessContext context) {
    return byName(
        context,
        withStatus(context, DependentStatus.LOST)
            .filter(it -> it.kind() != DependentKind.LOAD_BALANCER),
        it -> context.primary().map(primary -> cause(primary, it)).orElse(""));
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
