package org.failoverdashboard.core.readiness;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static org.failoverdashboard.core.api.Finding.Severity.LONG_WAY_BACK;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Fix;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.FindingAlert;
import org.failoverdashboard.core.api.FindingAlert.Evidence;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;

/** Checks for nodes that do not return to the cluster without an operator. */
public final class RecoveryChecks {
  static final FindingAlert REBUILD_NEEDED =
      new FindingAlert(
          "rebuild-needed",
          false,
          ofMinutes(1),
          Evidence.NODE_STREAMS,
          "Replication is restored on");

  static final List<ReadinessCheck> CHECKS =
      List.of(
          check("rejoin-failed", LONG_WAY_BACK)
              .detect(context -> failedRejoins(context.snapshot().observations()))
              .texts(
                  "the last run of the rejoin command for a node failed",
                  "{node} could not rejoin: {name}.",
                  "Fix the cause on its host. The command is retried automatically, or at once with Retry now on the cluster page or failover rejoin.")
              .traits(Trait.FAILED_REJOIN, Trait.SYMPTOM_OF_LOST_REGION)
              .urgent("Rejoin failed")
              .fixedBy(Fix.REJOIN)
              .warning(ofMinutes(1), Evidence.NODE_STREAMS, "Replication is restored on"),
          check("standby-diverged", LONG_WAY_BACK)
              .detect(context -> divergedStandbys(context.snapshot().observations()))
              .texts(
                  "a standby has WAL that the primary lacks, or the primary was upgraded or restored",
                  "{node} cannot follow the primary: {name}.",
                  "Run failover rebuild {cluster} {node} --rewind, which saves its diverged WAL and rewinds it. After a recorded failover, rejoin.sh does that automatically. If the primary was upgraded or restored, omit --rewind.")
              .urgent("Standby diverged")
              .fixedBy(Fix.REWIND)
              .opens(REBUILD_NEEDED),
          check("primary-unverified", LONG_WAY_BACK)
              .detect(context -> suspectedPrimary(context.snapshot().observations()))
              .texts(
                  "no standby replays the WAL of a restarted primary for 30 s, although one is able to",
                  "{name}. Automatic rejoins are suspended.",
                  "Clients are still routed to the primary, but it may have started from an old snapshot. Check the standbys' logs, and restore replication. If the primary lacks data, choose which data to keep before any rebuild.")
              .warning(ZERO, Evidence.ANY_STANDBY_STREAMS, "A standby streams from the primary"),
          check("hba-invalid", LONG_WAY_BACK)
              .needs(Input.HBA_RULES)
              .onServers(it -> it.hits(Kind.HBA_ERROR))
              .texts(
                  "pg_hba.conf has an error that prevents a start",
                  "{node} would not start again because of an error in pg_hba.conf ({name}).",
                  "Correct the file and reload.")
              .sql("SELECT line_number, error FROM pg_hba_file_rules WHERE error IS NOT NULL"));

  private RecoveryChecks() {}

  /** Returns the problems that need no query, so that the checks can run as soon as they change. */
  public static List<String> observedProblems(ClusterObservations observations) {
    return Stream.of(
            failedRejoins(observations),
            divergedStandbys(observations),
            suspectedPrimary(observations))
        .flatMap(hits -> hits)
        .map(Hit::name)
        .toList();
  }

  private static Stream<Hit> suspectedPrimary(ClusterObservations observations) {
    return observations
        .primarySuspicion()
        .map(suspicion -> Hit.clusterWide(suspicion, ""))
        .stream();
  }

  private static Stream<Hit> failedRejoins(ClusterObservations observations) {
    return observations.cluster().nodes().stream()
        .filter(node -> !node.maintenance())
        .flatMap(node ->
            observations
                .rejoinFailure(node)
                .map(cause -> new Hit(Optional.of(node), cause, ""))
                .stream());
  }

  private static Stream<Hit> divergedStandbys(ClusterObservations observations) {
    return observations.others().stream()
        .flatMap(standby ->
            divergenceCause(observations, standby)
                .map(cause -> new Hit(Optional.of(standby.node()), cause, ""))
                .stream());
  }

  private static Optional<String> divergenceCause(
      ClusterObservations observations, NodeObservations standby) {
    ServerState state = standby.lastKnown().filter(ServerState::inRecovery).orElse(null);
    if (state == null) {
      return Optional.empty();
    }
    if (observations.primaryDataReplaced()) {
      return Optional.of("the primary was upgraded or restored");
    }
    ServerState primary = observations.primary().flatMap(NodeObservations::current).orElse(null);
    if (primary == null) {
      return Optional.empty();
    }
    if (!primary.systemIdentifier().equals(state.systemIdentifier())) {
      return Optional.of("it has another system identifier");
    }
    return standby.current().isEmpty() || state.timeline() > primary.timeline()
        ? Optional.empty()
        : observations
            .fork(standby)
            .map(fork -> "it diverged on timeline %d at %s".formatted(fork.timeline(), fork.at()))
            .or(() ->
                Optional.of("it has replayed WAL that the primary lacks")
                    .filter(_ -> state.hasDiverged()));
  }
}
