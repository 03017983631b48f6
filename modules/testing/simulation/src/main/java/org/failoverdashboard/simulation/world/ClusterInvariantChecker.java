package org.failoverdashboard.simulation.world;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.failoverdashboard.simulation.postgres.WalRecord;
import org.jspecify.annotations.Nullable;

/** Checks the safety invariants of one cluster at every event that could violate them. */
final class ClusterInvariantChecker {
  /** A commit that a client may rely on. */
  private record Acknowledged(WalRecord row, int index, String by) {
    boolean in(SimulatedServer server) {
      return server.holds(row, index);
    }
  }

  /** The rule of a switchover. */
  private static final String SWITCHOVER = "switchover-ordered";

  /** For so long a server must have been there again before it counts as never gone. */
  private static final Duration RETURNED = Duration.ofSeconds(10);

  private final ClusterSpec spec;
  private final Ground ground;
  private final List<Acknowledged> acknowledged = new ArrayList<>();

  /** Those that an operator restored to an older state, and has take writes of another history. */
  private final Set<SimulatedServer> restored = new HashSet<>();

  private SimulatedServer head;
  private SimulatedServer promoting;
  private Cluster recorded;
  private long term;

  /** Who was published last. To name a primary is to intend that it has its writers. */
  private @Nullable NodeId named;

  private long promotedInTerm;
  private boolean switchover;
  private boolean faulted;
  private boolean outOfHands;
  private boolean refused;
  private long diverged;
  private long lost;

  /** What is true, whoever knows it. */
  interface Ground {
    long now();

    Cluster recorded();

    boolean intended(FailoverStep step, NodeId node);

    /** How many failovers of it have begun and not ended. */
    int running();

    /** A failover that replaces that primary has begun and not ended. */
    boolean replacing(NodeId primary);

    SimulatedServer server(String name);

    /**
     * A standby that has streamed from that primary for long without a break, and reached the
     * observer as long; empty when there is none.
     */
    String witnessAgainst(SimulatedServer primary, String observer);
  }

  ClusterInvariantChecker(ClusterSpec spec, Ground ground) {
    this.spec = spec;
    this.ground = ground;
    this.head = ground.server(spec.names().getFirst());
    this.promoting = head;
    this.recorded = spec.cluster();
    this.term = recorded.term();
  }

  ClusterSpec spec() {
    return spec;
  }

  /** The server whose history counts: the last one that was promoted. */
  SimulatedServer head() {
    return head;
  }

  /** Rows that an old primary acknowledged beside the new one; only where loss is allowed. */
  long diverged() {
    return diverged;
  }

  /** Acknowledged rows that the new primary did not hold; only where loss is allowed. */
  long lost() {
    return lost;
  }

  int acknowledgedRows() {
    return acknowledged.size();
  }

  /** An operator was told why nothing is done. */
  void refused() {
    refused = true;
  }

  boolean wasChangedManually() {
    return outOfHands || !restored.isEmpty();
  }

  boolean toldOfRefusal() {
    return refused;
  }

  /** From now on the cluster may be touched. */
  void faulted() {
    faulted = true;
  }

  /** From now on an operator answers for what is lost. */
  void outOfHands() {
    outOfHands = true;
  }

  /** The latest term was claimed by a switchover. */
  boolean switchover() {
    return switchover;
  }

  /**
   * Where nothing allows a loss there is none: with a synchronous quorum by the quorum, without one
   * since only switchovers replace the primary.
   */
  private boolean promisesNoLoss() {
    return spec.cluster().policy().maxLossBytes() == 0 && !outOfHands;
  }

  /** After every event. */
  void look() {
    Cluster now = ground.recorded();
    if (now != recorded && now.term() < recorded.term()) {
      throw new InvariantViolation(
          "terms-grow", "term " + now.term() + " follows " + recorded.term());
    }
    recorded = now;
  }

  void acknowledged(SimulatedServer by, WalRecord walRecord, int index) {
    if (by.settings().readOnly()) {
      throw new InvariantViolation(
          "fenced", by.name() + " is fenced, and acknowledged " + walRecord);
    }
    if (restored.contains(by)) {
      diverged++;
      return;
    }
    Acknowledged commit = new Acknowledged(walRecord, index, by.name());
    if (commit.in(head)) {
      acknowledged.add(commit);
      return;
    }
    if (promisesNoLoss()) {
      throw new InvariantViolation(
          "one-primary",
          by.name() + " acknowledged " + walRecord + ", which " + head.name() + " does not hold");
    }
    diverged++;
  }

  void claimed(
      PreFailoverTopology preFailoverTopology, long newTerm, String rule, String observer) {
    untouched("a failover was claimed by rule " + rule);
    if (newTerm != term + 1) {
      throw new InvariantViolation("terms-grow", "term " + newTerm + " follows " + term);
    }
    term = newTerm;
    if (ground.running() > 1) {
      throw new InvariantViolation(
          "one-failover", "term " + newTerm + " began before the last had ended");
    }
    switchover = rule.equals(SWITCHOVER);
    if (rule.isBlank()) {
      throw new InvariantViolation("rule-named", "term " + newTerm + " has no rule");
    }
    SimulatedServer old = ground.server(name(preFailoverTopology.oldPrimary()));
    String witness = needsProof(preFailoverTopology) ? ground.witnessAgainst(old, observer) : "";
    if (!witness.isEmpty()) {
      throw new InvariantViolation(
          "evidence",
          "a failover was claimed by %s while %s streams from %s, and could be asked"
              .formatted(observer, witness, old.name()));
    }
  }

  private boolean needsProof(PreFailoverTopology preFailoverTopology) {
    return !switchover && !preFailoverTopology.isOverridden("not-proved");
  }

  void published(Cluster cluster, NodeId primary, String why) {
    untouched(name(primary) + " was " + why);
    SimulatedServer server = ground.server(name(primary));
    if (!outOfHands && !acknowledged.stream().allMatch(commit -> commit.in(server))) {
      throw new InvariantViolation("followed", server.name() + " lacks rows, and was " + why);
    }
    if (cluster.term() < term) {
      throw new InvariantViolation("terms-grow", "term " + cluster.term() + " follows " + term);
    }
    term = cluster.term();
    named = primary;
  }

  void taken(FailoverStep step, SimulatedServer server) {
    untouched(step + " was done to " + server.name());
    Node node = node(server);
    boolean givenBack = step == FailoverStep.RELEASE && node.id().equals(named);
    if (!givenBack && !ground.intended(step, node.id())) {
      throw new InvariantViolation(
          "intent-first", step + " of " + server.name() + " was never intended");
    }
    respected(step.name(), server);
  }

  void fenced(SimulatedServer server) {
    untouched(server.name() + " was fenced");
    respected("fencing", server);
    Node node = node(server);
    if (!ground.intended(FailoverStep.FENCE, node.id())) {
      throw new InvariantViolation(
          "intent-first", "fencing of " + server.name() + " was never intended");
    }
    boolean primary = node.id().equals(ground.recorded().primary());
    if (primary && !ground.replacing(node.id())) {
      throw new InvariantViolation(
          "primary-kept", "the published primary " + server.name() + " was fenced");
    }
  }

  void restored(SimulatedServer server) {
    restored.add(server);
  }

  /** On its host an operator begins to make it a standby. */
  void rejoins(SimulatedServer server) {
    untouched(server.name() + " is made a standby");
    restored.remove(server);
    boolean primary = node(server).id().equals(ground.recorded().primary());
    if (primary && server == head && server.takesWrites()) {
      throw new InvariantViolation(
          "primary-kept", "the primary " + server.name() + " was made a standby");
    }
  }

  private void respected(String what, SimulatedServer server) {
    if (node(server).maintenance()) {
      throw new InvariantViolation(
          "maintenance", what + " of " + server.name() + ", which is maintained");
    }
  }

  void promotionBegins(SimulatedServer server, boolean byHand) {
    if (byHand) {
      outOfHands();
      return;
    }
    respected("promotion", server);
    if (node(server).promotion() == Promotion.NEVER) {
      throw new InvariantViolation("never-promote", server.name() + " is promoted");
    }
    if (promotedInTerm == term && promoting != server && neverGone(promoting)) {
      throw new InvariantViolation(
          "one-promotion",
          "%s is promoted in term %d, in which %s was, which is there"
              .formatted(server.name(), term, promoting.name()));
    }
    if (spec.synchronous().count() == 0
        && !spec.cluster().policy().managesSynchronousStandbys()
        && spec.cluster().policy().maxLossBytes() == 0
        && !switchover
        && !outOfHands) {
      throw new InvariantViolation(
          "loss", server.name() + " is promoted, and nothing says what is lost");
    }
    promotedInTerm = term;
    promoting = server;
  }

  private boolean neverGone(SimulatedServer server) {
    return server.life() == SimulatedServer.Life.RUNNING
        && ground.now() - server.startedAt() > RETURNED.toNanos();
  }

  void promoted(SimulatedServer server) {
    for (Acknowledged commit : List.copyOf(acknowledged)) {
      if (!commit.in(server)) {
        if (promisesNoLoss()) {
          throw new InvariantViolation(
              "durable",
              commit.row() + ", acknowledged by " + commit.by() + ", is not on " + server.name());
        }
        acknowledged.remove(commit);
        lost++;
      }
    }
    head = server;
  }

  /** At the end: whoever is published holds everything. */
  void complete(SimulatedServer primary) {
    for (Acknowledged commit : acknowledged) {
      if (promisesNoLoss() && !commit.in(primary)) {
        throw new InvariantViolation("durable", commit.row() + " is not on " + primary.name());
      }
    }
  }

  private void untouched(String what) {
    if (!faulted) {
      throw new InvariantViolation("untouched", what + ", and nothing had happened to the cluster");
    }
  }

  /** As the records have it now: an operator may have changed it. */
  private Node node(SimulatedServer server) {
    return ground
        .recorded()
        .node(server.name())
        .or(() -> spec.cluster().node(server.name()))
        .orElseThrow();
  }

  private String name(NodeId id) {
    return spec.cluster().node(id).map(Node::name).orElseThrow();
  }
}
