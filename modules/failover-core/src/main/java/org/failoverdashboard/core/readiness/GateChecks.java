package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.inventory.Node;

/** Checks that the lease gate can run, and that its loss limit covers all commits. */
final class GateChecks {
  static final List<ReadinessCheck> CHECKS =
      List.of(
          check("loss-limit-bypassed", WORTH_KNOWING)
              .given(ReadinessContext::hasGate)
              .onPrimary(SynchronousCommitFindings::findExemptions)
              .texts(
                  "the goal is bounded, but the commits of a role, a database or a subscription do not wait",
                  "The loss limit does not cover commits of {name} on {node}, which do not wait for a standby to flush them. No automatic failover would follow the loss of the primary's failure domain.",
                  "Enable synchronous_commit for them. The lease gate keeps their commits fast.")
              .sql("{value}")
              .important("Loss limit bypassed"),
          check("gate-lacks-privilege", WORTH_KNOWING)
              .given(ReadinessContext::hasGate)
              .onPrimary((_, primary) ->
                  primary
                      .missingPrivileges("keep-slots")
                      .map(it -> Hit.onServer(primary, "", it.grant())))
              .texts(
                  "the goal is bounded, and the Failover Dashboard role lacks REPLICATION",
                  "The lease gate cannot connect to {node}, because the Failover Dashboard role lacks the REPLICATION attribute.",
                  "As a superuser, give that role the REPLICATION attribute with ALTER ROLE.")
              .sql("{value}")
              .traits(Trait.KEEPS_GATE_OUT),
          check("gate-lacks-capacity", WORTH_KNOWING)
              .needs(Input.SESSIONS)
              .given(GateChecks::isGateAbsent)
              .onPrimary((_, primary) -> findExhaustedLimits(primary))
              .texts(
                  "the lease gate is absent, and the primary has no free WAL sender or replication slot",
                  "The lease gate cannot connect to {node}, which has reached {name}.",
                  "Remove an unused replication client or slot, or raise {name} on every node, standbys first (requires a restart).")
              .traits(Trait.KEEPS_GATE_OUT),
          check("gate-lacks-instance", WORTH_KNOWING)
              .needs(Input.SESSIONS)
              .given(GateChecks::isGateAbsent)
              .onPrimary(GateChecks::findMissingInstance)
              .texts(
                  "the lease gate is absent, and no instance runs near the primary",
                  "The lease gate needs an instance in the failure domain of {node}, and none runs in {name}.",
                  "Start an instance in that failure domain and check its FAILOVER_INSTANCE_REGION, or switch over to a failure domain that has one.")
              .traits(Trait.KEEPS_GATE_OUT));

  private GateChecks() {}

  private static boolean isGateAbsent(ReadinessContext context) {
    return context.hasGate()
        && context.primaryFacts(Kind.SENDER).noneMatch(it -> GatedList.isGate(it.name()));
  }

  private static Stream<Hit> findExhaustedLimits(ServerInspection primary) {
    long slotCount =
        Stream.of(Kind.SLOT, Kind.LOGICAL_SLOT)
            .flatMap(primary::all)
            .filter(it -> !it.name().equals(GatedList.GATE_SLOT))
            .count();
    return Stream.concat(
        findExhausted(primary, "max_wal_senders", primary.all(Kind.SENDER).count()),
        findExhausted(primary, "max_replication_slots", slotCount));
  }

  private static Stream<Hit> findExhausted(ServerInspection server, String limit, long used) {
    return server.hitIf(
        !server.setting(limit).isEmpty() && used >= server.numericValue(limit), limit);
  }

  /** An instance without a region counts as near. */
  private static Stream<Hit> findMissingInstance(
      ReadinessContext context, ServerInspection primary) {
    Set<String> nearRegions =
        context.cluster().nodes().stream()
            .filter(it -> it.failureDomain().equals(primary.node().failureDomain()))
            .map(Node::region)
            .collect(Collectors.toSet());
    Map<String, String> regions = context.deployment().layout().instanceRegions();
    boolean hasInstance =
        context.snapshot().votes().stream()
            .map(InstanceVote::instance)
            .anyMatch(it -> !regions.containsKey(it) || nearRegions.contains(regions.get(it)));
    return primary.hitIf(
        !hasInstance, nearRegions.stream().sorted().collect(Collectors.joining(" or ")));
  }
}
