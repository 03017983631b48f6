package org.failoverdashboard.core.supervise.orders;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.PatroniCluster;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.domain.PatroniRules;
import org.failoverdashboard.core.domain.SecondPerson;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.plan.Servers;
import org.failoverdashboard.core.plan.SwitchoverReport;
import org.failoverdashboard.core.supervise.Corrections;
import org.failoverdashboard.core.supervise.Means;
import org.failoverdashboard.core.supervise.SupervisedCluster;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.core.supervise.orders.Patroni.Answer;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.network.HostPort;
import org.jspecify.annotations.Nullable;

/**
 * Delegates a switchover or failover to Patroni and records its progress from the probes. It
 * changes no server, and publishes the node that accepts writes at the end.
 */
public final class PatroniRun {
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(20);

  /** Patroni starts the old primary as a standby afterwards, and may have to rewind it first. */
  private static final Duration SETTLING = Duration.ofMinutes(1);

  /** After this time the stored operation counts as abandoned. */
  private static final Duration LONGEST = Duration.ofMinutes(3);

  private final Means means;
  private final Situation situation;
  private final SupervisedCluster state;
  private final Corrections corrections;
  private final Orders orders;
  private final ClusterSwitchoverRun clusters;

  public PatroniRun(
      Means means,
      Situation situation,
      SupervisedCluster state,
      Corrections corrections,
      Orders orders) {
    this.means = means;
    this.situation = situation;
    this.state = state;
    this.corrections = corrections;
    this.orders = orders;
    this.clusters = new ClusterSwitchoverRun(means, situation, state, orders);
  }

  /** Returns whether Patroni executes this operation. */
  public boolean takes(PlacedOrder ordered) {
    return switch (ordered.kind()) {
      case SWITCHOVER, DRILL, FAILOVER ->
          ordered.across() != null || means.patroni().decides(ordered.cluster());
      case ADOPT, COMMIT_ALONE -> false;
    };
  }

  /**
   * Clears the published primary if it streams from another cluster's primary, as after a manual
   * promotion of the standby cluster.
   */
  public void withdraw(ClusterObservations seen, long token) {
    HostPort from =
        seen.primary()
            .flatMap(NodeObservations::current)
            .filter(ServerState::inRecovery)
            .map(ServerState::receiver)
            .filter(ServerState.Receiver::streaming)
            .map(ServerState.Receiver::from)
            .orElse(null);
    if (from == null
        || !means.leadership().leading()
        || !means.patroni().decides(seen.cluster().id())) {
      return;
    }
    boolean follows =
        means.watches().all().stream()
            .map(ClusterObserved::observations)
            .filter(other -> !other.cluster().id().equals(seen.cluster().id()))
            .flatMap(other -> other.nodes().stream())
            .anyMatch(node -> node.takesWrites() && node.node().replicationAddress().equals(from));
    if (follows) {
      try {
        means.records().withdraw(seen.cluster().id(), token);
      } catch (LedgerException error) {
        means.errors().failed("withdraw the primary", error);
        // The next decision retries.
      }
    }
  }

  public void carryOut(PlacedOrder ordered, ClusterObserved seen) throws InterruptedException {
    ClusterSwitchover across = ordered.across();
    if (across != null) {
      clusters.carryOut(ordered, across, seen);
      return;
    }
    long token = means.leadership().token();
    Cluster cluster = seen.observations().cluster();
    PatroniCluster patroni = means.patroni().look(cluster);
    Snapshot snapshot = situation.snapshot(seen);
    Decision decision = decide(ordered, snapshot, patroni);
    if (decision.outcome() == Outcome.REFUSE) {
      orders.refuse(ordered, decision, token);
      return;
    }
    try {
      Begun begun = begin(ordered, decision, snapshot, token);
      OpenIncident open = begun.open();
      // Lets a later leader instance close the incident.
      state.keep(open);
      boolean planned = decision.outcome() == Outcome.SWITCH_OVER;
      Course course = new Course(snapshot.observations(), planned, open, token);
      AtomicReference<@Nullable Answer> answer = new AtomicReference<>();
      means
          .together()
          .begin(
              cluster.nodes().subList(0, 1),
              any -> {
                answer.set(ask(cluster, decision, patroni, begun));
                return any;
              });
      end(ordered, decision, course, course.follow(answer), token);
    } catch (LedgerException error) {
      means.errors().failed("hand an operation to Patroni", error);
      // The operation stays pending, and is retried until it expires.
    }
  }

  private static Decision decide(PlacedOrder ordered, Snapshot snapshot, PatroniCluster patroni) {
    if (ordered.kind() == PlacedOrder.Kind.DRILL) {
      return PatroniRules.drill(snapshot);
    }
    Outcome wanted =
        ordered.kind() == PlacedOrder.Kind.FAILOVER ? Outcome.FAIL_OVER : Outcome.SWITCH_OVER;
    Decision decision = PatroniRules.decide(snapshot, wanted, ordered.target(), patroni);
    boolean alone =
        !ordered.approved()
            && SecondPerson.needed(snapshot.observations().cluster().policy(), decision);
    return alone ? SecondPerson.refused(decision) : decision;
  }

  /**
   * An operation that is recorded as handed over.
   *
   * @param nanos the time just before it was recorded
   */
  private record Begun(OpenIncident open, long nanos) {}

  /** Records the handover first, because a duplicate request would switch the primary back. */
  private Begun begin(PlacedOrder ordered, Decision decision, Snapshot snapshot, long token)
      throws LedgerException {
    if (decision.outcome() == Outcome.FAIL_OVER) {
      OpenIncident open = state.confirmed(snapshot, decision);
      long before = means.time().nanoTime();
      means.records().handToPatroni(ordered, open.id(), token);
      return new Begun(open, before);
    }
    var incident = means.emitter().newId();
    long before = means.time().nanoTime();
    means.records().handToPatroni(ordered, incident, token);
    Cluster cluster = snapshot.observations().cluster();
    return new Begun(state.ordered(ordered, decision, incident, cluster), before);
  }

  /**
   * Sends the request unless its intent is stale: the operation may have expired, or the cluster
   * may be paused. Always returns a result.
   */
  private Answer ask(Cluster cluster, Decision decision, PatroniCluster patroni, Begun begun)
      throws InterruptedException {
    if (means.time().nanoTime() - begun.nanos() >= means.patience().intent().toNanos()) {
      return new Answer(
          false,
          false,
          "the request was not sent, because recording it took too long; submit it again");
    }
    Node target = Optional.ofNullable(decision.subject()).flatMap(cluster::node).orElse(null);
    try {
      return means.patroni().order(cluster, decision.outcome(), patroni, target);
    } catch (RuntimeException unforeseen) {
      return new Answer(false, true, "the request failed: " + unforeseen);
    }
  }

  /**
   * Records the result. The servers' state overrides a late or missing response, but a refusal
   * stands even if Patroni promoted a node on its own.
   */
  private void end(
      PlacedOrder ordered, Decision decision, Course course, Answer answer, long token) {
    String words = "Patroni: " + answer.words();
    Outcome outcome =
        answer.done() || (answer.begun() && course.led(decision.subject()))
            ? decision.outcome()
            : answer.begun() ? Outcome.NOTHING : Outcome.REFUSE;
    course.end(words);
    try {
      means.records().answer(ordered, PatroniRules.ended(decision, outcome, words), token);
    } catch (LedgerException error) {
      means.errors().failed("record Patroni's result", error);
      // The operation stays recorded as handed over, without a result.
    }
  }

  /** Tracks the change of primary and records its phases. */
  private final class Course {
    private final @Nullable NodeId old;

    /** Nodes that already accepted writes before the request. */
    private final Set<NodeId> writers;

    private final boolean planned;
    private final OpenIncident open;
    private final SwitchoverReport report;
    private final long token;
    private boolean adopted;
    private @Nullable Node heir;
    private boolean settled;

    /** The standbys last seen streaming from the new primary. */
    private List<Node> following = List.of();

    Course(ClusterObservations before, boolean planned, OpenIncident open, long token) {
      Cluster cluster = before.cluster();
      this.old = cluster.primary();
      this.writers =
          before.nodes().stream()
              .filter(NodeObservations::takesWrites)
              .map(node -> node.node().id())
              .collect(Collectors.toSet());
      this.planned = planned;
      this.open = open;
      this.report = open.report(cluster.name(), cluster.term() + 1);
      this.token = token;
    }

    /**
     * Returns whether the requested node became the primary.
     *
     * @param to null for any node
     */
    boolean led(@Nullable NodeId to) {
      Node next = heir;
      return next != null && (to == null || to.equals(next.id()));
    }

    Answer follow(AtomicReference<@Nullable Answer> awaited) throws InterruptedException {
      long begunNanos = means.time().nanoTime();
      long answeredNanos = 0;
      while (true) {
        state.observed().ifPresent(this::look);
        Answer answer = awaited.get();
        long now = means.time().nanoTime();
        if (answer != null) {
          answeredNanos = answeredNanos == 0 ? now : answeredNanos;
          boolean over = settled || (!answer.done() && heir == null);
          if (over || now - answeredNanos > SETTLING.toNanos()) {
            return answer;
          }
        } else if (now - begunNanos > LONGEST.toNanos()) {
          return new Answer(false, true, "no response to the request");
        }
        means.time().sleep(BETWEEN_LOOKS);
      }
    }

    private void look(ClusterObserved now) {
      ClusterObservations seen = now.observations();
      NodeObservations before = old == null ? null : seen.node(old).orElse(null);
      if (before != null && !before.takesWrites()) {
        open.outageBegan(before.unusableSince());
        open.phase(
            IncidentPhase.QUIESCED,
            means.observer(),
            before.node().name() + " no longer accepts writes",
            Map.of("node", before.node().name()));
      }
      seen.nodes().stream()
          .filter(node -> !node.node().id().equals(old) && node.takesWrites())
          .filter(node -> !writers.contains(node.node().id()))
          .findFirst()
          .ifPresent(leading -> leads(now, leading));
    }

    private void leads(ClusterObserved now, NodeObservations leading) {
      ServerState state = leading.current().orElseThrow();
      Node node = leading.node();
      heir = node;
      report.promoted(node, new Servers.Promoted(state.timeline(), state.position()), null);
      open.phase(
          IncidentPhase.WRITABLE,
          means.observer(),
          node.name() + " accepts writes",
          open.withOutage("rto_ms", Map.of("node", node.name())));
      if (!adopted) {
        Snapshot snapshot = situation.snapshot(now);
        Decision decision = snapshot.decide();
        adopted =
            decision.outcome() == Outcome.ADOPT && corrections.adopt(snapshot, decision, token);
      }
      if (adopted) {
        report.published(node);
        settled = follow(now.observations(), node, state.timeline()).isEmpty();
      }
    }

    /** Returns the nodes that are not streaming yet, except a failed former primary. */
    private List<Node> follow(ClusterObservations seen, Node primary, int timeline) {
      Map<Boolean, List<Node>> streaming =
          seen.nodes().stream()
              .filter(node -> !node.node().id().equals(primary.id()))
              .filter(node -> planned || !node.node().id().equals(old))
              .collect(
                  Collectors.partitioningBy(
                      node -> streams(node, timeline),
                      Collectors.mapping(NodeObservations::node, Collectors.toList())));
      following = streaming.getOrDefault(true, List.of());
      List<Node> missing = streaming.getOrDefault(false, List.of());
      if (missing.isEmpty()) {
        report.streamingAgain(following, missing);
      }
      return missing;
    }

    private static boolean streams(NodeObservations standby, int timeline) {
      return standby
          .current()
          .map(ServerState::receiver)
          .filter(receiver -> receiver.streaming() && receiver.timeline() == timeline)
          .isPresent();
    }

    void end(String words) {
      Collection<NodeObservations> nodes =
          state.observed().map(seen -> seen.observations().nodes()).orElse(List.of());
      Node next = heir;
      Optional<Node> before =
          nodes.stream()
              .filter(node -> node.node().id().equals(old) && node.takesWrites())
              .map(NodeObservations::node)
              .findFirst();
      if (next != null) {
        report.streamingAgain(
            following,
            nodes.stream()
                .map(NodeObservations::node)
                .filter(node -> !node.id().equals(next.id()) && !following.contains(node))
                .toList());
        state.completed();
      } else if (before.isPresent()) {
        report.released(before.get(), words);
        state.completed();
      } else {
        state.blocked(open, PatroniRules.RULE, words);
        state.keep(open);
      }
    }
  }
}
