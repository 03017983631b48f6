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
 * Hands an order to Patroni, which decides about the cluster, and tells how it goes on by what the
 * servers show. Nothing is done to them from here: who takes writes in the end is published.
 */
public final class PatroniRun {
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(20);

  /** Patroni starts the old primary as a standby afterwards, and may have to rewind it first. */
  private static final Duration SETTLING = Duration.ofMinutes(1);

  /** Whoever reads the records takes it for lost then. */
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

  /** Whether that is for Patroni to decide. */
  public boolean takes(PlacedOrder ordered) {
    return switch (ordered.kind()) {
      case SWITCHOVER, DRILL, FAILOVER ->
          ordered.across() != null || means.patroni().decides(ordered.cluster());
      case ADOPT, COMMIT_ALONE -> false;
    };
  }

  /**
   * Publishes no primary where the published one streams from a server of another cluster that
   * takes writes: people promoted the standby cluster, and this one follows it now.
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
        // It is tried again at the next look.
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
      // Whoever leads after this observer ends it.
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
      // It stays recorded as waiting, and is offered again until it has expired.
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
   * An order on record as handed over.
   *
   * @param nanos before it was recorded
   */
  private record Begun(OpenIncident open, long nanos) {}

  /** From its record on nobody else hands it over: a second one would send the primary back. */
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
   * Whoever was paused between the record and the effect does not ask any more: the order may have
   * expired since, or the cluster may be paused. Whatever happens, there is an answer.
   */
  private Answer ask(Cluster cluster, Decision decision, PatroniCluster patroni, Begun begun)
      throws InterruptedException {
    if (means.time().nanoTime() - begun.nanos() >= means.patience().intent().toNanos()) {
      return new Answer(
          false, false, "it was not asked, since the record of it took too long: order it again");
    }
    Node target = Optional.ofNullable(decision.subject()).flatMap(cluster::node).orElse(null);
    try {
      return means.patroni().order(cluster, decision.outcome(), patroni, target);
    } catch (RuntimeException unforeseen) {
      return new Answer(false, true, "the request failed: " + unforeseen);
    }
  }

  /**
   * What the servers show counts more than an answer that came too late, or not at all. What was
   * refused was not done, whomever Patroni promoted by itself meanwhile.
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
      // Whoever reads it finds that it was handed over and has no answer.
    }
  }

  /** The way of the cluster from its old primary to the next, as it is seen and told. */
  private final class Course {
    private final @Nullable NodeId old;

    /** Whoever took writes before the order is not there because of it. */
    private final Set<NodeId> writers;

    private final boolean planned;
    private final OpenIncident open;
    private final SwitchoverReport report;
    private final long token;
    private boolean adopted;
    private @Nullable Node heir;
    private boolean settled;

    /** Those that streamed from the heir when it was last seen to lead. */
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
     * Whether it came to what was ordered.
     *
     * @param to null when Patroni was to choose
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
          return new Answer(false, true, "nothing was heard of the request");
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
            before.node().name() + " takes no more writes",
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
          node.name() + " takes writes",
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

    /** Those that do not stream from it yet; nobody waits for a primary that was lost. */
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
