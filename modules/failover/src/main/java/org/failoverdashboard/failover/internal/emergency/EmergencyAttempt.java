package org.failoverdashboard.failover.internal.emergency;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.EmergencyResponse;
import org.failoverdashboard.core.api.EmergencyResponse.Outcome;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.domain.EmergencyRules;
import org.failoverdashboard.core.plan.Failover;
import org.failoverdashboard.core.plan.FailoverAdvisor;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverListener;
import org.failoverdashboard.core.plan.FailoverResult;
import org.failoverdashboard.core.plan.HookRunner;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.failover.internal.emergency.EmergencyRecord.Stage;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Runs or resumes a {@link Failover} under an operator's authority instead of the leader lease. */
final class EmergencyAttempt implements FailoverAdvisor {
  private final EmergencyContext context;
  private final PreFailoverTopology topology;
  private final Cluster cluster;
  private final EmergencyLog log;
  private final OpenIncident incident;
  private final FailoverListener listener;
  private final NodeOperations servers;
  private final Set<String> streaming = new ConcurrentSkipListSet<>();

  EmergencyAttempt(
      EmergencyContext context,
      EmergencyRecord entry,
      PreFailoverTopology topology,
      OpenIncident incident) {
    this.context = context;
    this.topology = topology;
    this.cluster = topology.cluster();
    this.log = new EmergencyLog(context, entry);
    this.incident = incident;
    // The events keep the current term, because only the control database can start a new one.
    this.listener = incident.report(cluster.name(), cluster.term());
    this.servers = context.servers(cluster.id());
  }

  /**
   * @param commitAlone whether to disable synchronous replication if commits still wait afterwards
   */
  EmergencyResponse run(ManualFailoverRequest request, boolean commitAlone)
      throws InterruptedException, IOException {
    EmergencyRecord entry = log.entry();
    FailoverClaim claim =
        new FailoverClaim(entry.id(), entry.incident(), entry.term(), topology, 0);
    Failover failover =
        new Failover(
            claim,
            servers,
            log,
            context.executor(),
            listener,
            this,
            context.time(),
            StepTimeouts.DEFAULT);
    return switch (failover.resume(entry.progress())) {
      case FailoverResult.Completed(Node primary) -> finish(primary, request, commitAlone);
      case FailoverResult.Abandoned(String rule, String reason) ->
          failed(rule, "No standby was promoted: %s.".formatted(reason));
      case FailoverResult.Suspended(String reason, _) ->
          failed(
              "suspended",
              "The failover is unfinished: %s. Run the command again to continue."
                  .formatted(reason));
    };
  }

  private EmergencyResponse failed(String rule, String message) {
    incident.blocked(rule, message, Map.of());
    return new EmergencyResponse(Outcome.FAILED, message);
  }

  private EmergencyResponse finish(Node primary, ManualFailoverRequest request, boolean commitAlone)
      throws InterruptedException, IOException {
    String note = "";
    if (log.entry().steps().stage() == Stage.AWAITING_STANDBY) {
      if (!commitAlone && !commitsWithStandby(primary)) {
        return new EmergencyResponse(
            Outcome.FAILED,
            primary.name()
                + " is the primary, but its commits wait for a synchronous standby. Run the command again when a standby can connect, or add --override commit-alone.");
      }
      try {
        note = commitAlone ? "\nWARNING: " + commitAlone(primary, request) + "." : "";
      } catch (NodeOperationException failure) {
        return failed(
            "suspended",
            "%s is the primary, but its commits still wait: %s."
                .formatted(primary.name(), failure.reason()));
      }
      context.journal().save(log.entry().with(Stage.COMPLETED));
    }
    context.refreshedSnapshot(cluster.id());
    note +=
        new EmergencyRoute(context.commands(), context.time())
            .update(cluster.name(), primary, log.entry().term());
    return new EmergencyResponse(
        Outcome.COMPLETED,
        """
        %s is the primary, and has committed a test write.
        Standbys that stream from it: %s.
        Data loss: %s.
        Keep %s stopped until the control database has recorded this failover.%s\
        """
            .formatted(
                primary.name(),
                streaming.isEmpty() ? "none" : String.join(", ", streaming),
                log.describeLoss(),
                topology.oldPrimaryName(),
                note));
  }

  /** The failover goes by the former primary's list, but each site can have its own. */
  private boolean commitsWithStandby(Node primary) throws InterruptedException {
    if (streaming.isEmpty()) {
      return false;
    }
    try {
      servers.verifyWrite(primary, true, StepTimeouts.DEFAULT.prove());
    } catch (NodeOperationException _) {
      return false;
    }
    listener.writable(primary);
    listener.streamingAgain(
        topology.standbys().stream().filter(node -> streaming.contains(node.name())).toList(),
        missingStandbys(primary));
    return true;
  }

  private List<Node> missingStandbys(Node primary) {
    return topology.standbys().stream()
        .filter(node -> !node.id().equals(primary.id()) && !streaming.contains(node.name()))
        .toList();
  }

  private String commitAlone(Node primary, ManualFailoverRequest request)
      throws NodeOperationException, InterruptedException {
    DecisionSnapshot snapshot = context.refreshedSnapshot(cluster.id());
    Optional<String> conflict = EmergencyRules.otherPromotion(snapshot, primary.id());
    if (conflict.isPresent()) {
      throw new NodeOperationException(false, conflict.get());
    }
    String previous =
        snapshot
            .primary()
            .flatMap(NodeObservations::lastKnown)
            .map(ServerState::synchronousStandbyNames)
            .orElse("");
    String change =
        "%s commits without a standby; the previous synchronous_standby_names was %s"
            .formatted(primary.name(), previous);
    Consumer<String> emit =
        type ->
            context
                .emitter()
                .write(
                    cluster.name(),
                    type,
                    request.actor(),
                    incident.id(),
                    request.reason() + ": " + change,
                    Map.of("node", primary.name(), "instead_of", previous));
    emit.accept("cluster.commit_alone_started");
    servers.setSynchronousStandbys(primary, previous, "");
    servers.verifyWrite(primary, true, StepTimeouts.DEFAULT.prove());
    emit.accept("cluster.commits_alone");
    listener.writable(primary);
    listener.streamingAgain(List.of(), missingStandbys(primary));
    return change;
  }

  @Override
  public Optional<GuardVeto> currentVeto(PreFailoverTopology current) {
    return context.isDatabaseAvailable()
        ? Optional.of(
            new GuardVeto(
                "not-leading", "the control database is available again", "use a normal failover"))
        : Optional.empty();
  }

  @Override
  public boolean isLeader() {
    return true;
  }

  /** One instance's view must not cause a second promotion. */
  @Override
  public boolean isProvenDead(Node promotedNode) {
    return false;
  }

  @Override
  public void onWritable(Node promotedNode) {
    // All nodes are probed when the failover ends.
  }

  @Override
  public void onStreaming(Node standby, Node promotedNode) {
    streaming.add(standby.name());
    context
        .monitoring()
        .recordStreaming(cluster.id(), standby.id(), promotedNode.replicationAddress());
  }

  @Override
  public boolean isResponding(NodeId node) {
    return context
        .snapshot(cluster.id())
        .observations()
        .node(node)
        .flatMap(NodeObservations::current)
        .isPresent();
  }

  @Override
  public HookRunner hooks() {
    return context.hooks();
  }
}
