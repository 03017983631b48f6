package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** A cluster whose state a test sets step by step. Its nodes 1 to 3 are in the regions a to c. */
final class ScriptedCluster {
  private final String name;
  private final Supplier<Instant> clock;
  private final NodeState[] states = {NodeState.PRIMARY, NodeState.STREAMING, NodeState.STREAMING};
  private final Instant[] changedAt = {Fleets.START_TIME, Fleets.START_TIME, Fleets.START_TIME};
  private final List<Incident.Phase> phases = new ArrayList<>();
  final List<Finding> findings = new ArrayList<>();
  Duration commitTime = Duration.ofMillis(5);
  boolean paused;
  @Nullable ProposedFailover proposal;
  boolean lossReviewed;
  private final List<Incident> earlierIncidents = new ArrayList<>();
  private Incident.Kind kind = Incident.Kind.FAILOVER;
  private int primary = 1;
  private int formerPrimary = 1;
  private long lostBytes;
  private boolean keptRunning;
  private @Nullable Long lostTransactions;

  ScriptedCluster(String name, Supplier<Instant> clock) {
    this.name = name;
    this.clock = clock;
  }

  void set(int node, NodeState state) {
    states[node - 1] = state;
    changedAt[node - 1] = clock.get();
  }

  void losePrimary() {
    stopPrimary(Incident.Kind.FAILOVER, IncidentPhase.CONFIRMED);
  }

  void startSwitchover() {
    stopPrimary(Incident.Kind.SWITCHOVER, IncidentPhase.QUIESCED);
  }

  private void stopPrimary(Incident.Kind incidentKind, IncidentPhase phase) {
    if (!phases.isEmpty()) {
      earlierIncidents.add(incident());
    }
    kind = incidentKind;
    formerPrimary = primary;
    phases.clear();
    set(primary, NodeState.DOWN);
    reach(phase);
  }

  void reach(IncidentPhase phase) {
    phases.add(new Incident.Phase(phase, clock.get(), 0, "loss is not allowed"));
  }

  void promote(int node, long loss) {
    lostBytes = loss;
    promoteWithoutCommit(node);
    reach(IncidentPhase.WRITABLE);
  }

  void promoteWhilePrimaryRuns(int node) {
    keptRunning = true;
    promote(node, 0);
  }

  void inspectWal(long commitsAfterFork) {
    lostTransactions = commitsAfterFork;
  }

  private boolean isCleared() {
    return Objects.equals(lostTransactions, 0L);
  }

  void promoteWithoutCommit(int node) {
    primary = node;
    set(node, NodeState.PRIMARY);
    reach(IncidentPhase.PROMOTED);
  }

  void failRejoin() {
    String node = name + "-" + formerPrimary;
    findings.add(
        new Finding(
            ReadinessTable.find("rejoin-failed").orElseThrow(),
            Finding.Severity.LONG_WAY_BACK,
            node,
            node + " could not rejoin: No route to host."));
  }

  void rejoin() {
    findings.clear();
    set(formerPrimary, NodeState.STREAMING);
  }

  UUID incidentId() {
    return new UUID(name.hashCode(), formerPrimary);
  }

  ClusterAlertFacts facts() {
    List<NodeView> nodes = IntStream.rangeClosed(1, 3).mapToObj(this::node).toList();
    NodeView published = nodes.get(primary - 1);
    Diagnosis.Kind diagnosis =
        published.unresponsive() ? Diagnosis.Kind.PRIMARY_DEAD : Diagnosis.Kind.DEGRADED;
    List<Incident> incidents =
        phases.isEmpty()
            ? List.of()
            : Stream.concat(Stream.of(incident()), earlierIncidents.stream()).toList();
    return new ClusterAlertFacts(
        new ClusterView(
            Fleets.view(name).id(),
            name,
            1,
            published.id(),
            new Diagnosis(diagnosis, published.id(), ""),
            paused,
            List.of("team:" + name),
            nodes,
            Fleets.START_TIME),
        new Readiness(clock.get(), 0, published.name(), false, findings),
        incidents.stream()
            .filter(it -> it.endedAt() == null || it.endedAt().plusSeconds(20).isAfter(clock.get()))
            .toList(),
        null,
        commitTime,
        incidents.stream().filter(Incident::open).toList(),
        false,
        List.of(),
        incidents.stream().collect(Collectors.toMap(Incident::id, it -> it, (latest, _) -> latest)),
        true,
        proposal);
  }

  private NodeView node(int number) {
    NodeState state = states[number - 1];
    Instant since = changedAt[number - 1];
    return new NodeView(
        new NodeId(new UUID(name.hashCode(), number)),
        name + "-" + number,
        "abc".substring(number - 1, number),
        "",
        state,
        "",
        1,
        null,
        null,
        null,
        null,
        null,
        null,
        state == NodeState.DOWN ? since : clock.get(),
        since,
        null);
  }

  private Incident incident() {
    Instant start = phases.getFirst().at();
    Incident.Phase last = phases.getLast();
    boolean ended = last.phase() == IncidentPhase.WRITABLE;
    Incident.State state =
        last.phase() == IncidentPhase.BLOCKED ? Incident.State.BLOCKED : Incident.State.RUNNING;
    return new Incident(
        incidentId(),
        name,
        kind,
        ended ? Incident.State.RESOLVED : state,
        start,
        ended ? last.at() : null,
        name + "-" + formerPrimary,
        ended ? name + "-" + primary : null,
        ended ? Duration.between(start, last.at()).toMillis() : null,
        ended ? lostBytes : null,
        phases,
        ended ? lostBytes == 0 && (!keptRunning || isCleared()) : null,
        null,
        null,
        null,
        ended && states[formerPrimary - 1] != NodeState.STREAMING,
        ended && !lossReviewed && (lostBytes > 0 || (lostTransactions != null && !isCleared())),
        lossReviewed ? new Incident.LossReview(Actor.user("ann"), last.at(), "") : null,
        null,
        null,
        null,
        null,
        null,
        keptRunning && lostTransactions == null,
        lostTransactions,
        Incident.isPlanned(kind, phases),
        false,
        null,
        null);
  }
}
