package org.failoverdashboard.core.supervise.orders;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.domain.ClusterSwitchoverRules;
import org.failoverdashboard.core.domain.ClusterSwitchoverRules.Side;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.SwitchoverListener;
import org.failoverdashboard.core.supervise.SupervisedCluster;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover.Begun;
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover.Step;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Executes a cluster switchover from its recorded step. Subclasses supply the manager's changes.
 */
abstract class ClusterSwitchoverSteps {
  private static final Duration BETWEEN_REQUESTS = Duration.ofSeconds(5);

  static final Duration SETTLING = Duration.ofMinutes(1);

  /** After this time an operator must intervene. */
  private static final Duration LONGEST = Duration.ofHours(1);

  /** Where the execution starts, and the leader token that it runs under. */
  record Start(
      PendingOperation ordered, ClusterId standby, Begun at, OpenIncident open, long token) {}

  @FunctionalInterface
  interface Reached {
    boolean now() throws InterruptedException;
  }

  @FunctionalInterface
  interface Change {
    /** Returns the patch: empty if none is needed, null if it cannot be sent yet. */
    @Nullable Map<String, @Nullable Object> patch() throws InterruptedException;
  }

  final SupervisorContext supervisorContext;
  final ClusterId main;
  final ClusterId standby;

  /** The step that is being executed. */
  Begun at;

  private final SupervisedCluster state;
  private final OpenIncident open;
  private final SwitchoverListener report;
  private final long token;
  private final Duration pollInterval;

  /** The operation with its recorded step. */
  private PendingOperation ordered;

  /** A remark with the manager's error if it did not accept the last change. */
  private String rejection = "";

  private String givenUp = "the switchover was abandoned";

  ClusterSwitchoverSteps(
      SupervisorContext context, SupervisedCluster state, Start start, Duration pollInterval) {
    this.supervisorContext = context;
    this.state = state;
    this.pollInterval = pollInterval;
    this.at = start.at();
    this.ordered = start.ordered().at(at);
    this.main = ordered.cluster();
    this.standby = start.standby();
    this.open = start.open();
    this.token = start.token();
    Cluster cluster = context.monitors().cluster(main).orElseThrow().observations().cluster();
    this.report = open.report(cluster.name(), cluster.term());
  }

  /** Executes AIMED and chooses the next step. */
  abstract void aim() throws FailoverLogException, InterruptedException;

  /** Executes DEMOTED and chooses the next step. */
  abstract void demote() throws FailoverLogException, InterruptedException;

  /** The {@link Change} that makes the standby cluster writable. */
  abstract @Nullable Map<String, @Nullable Object> promotion() throws InterruptedException;

  /** The {@link Change} that makes the main cluster writable again. */
  abstract @Nullable Map<String, @Nullable Object> restoration() throws InterruptedException;

  /** Names the setting that a user must check after a failure. */
  abstract String roleSetting();

  /** Returns a remark for the result if the user has to finish the cleanup. */
  String cleanUpAfterPromotion() throws FailoverLogException, InterruptedException {
    return "";
  }

  /** Returns a remark for the result if the user has to finish the cleanup. */
  String cleanUpAfterRollback() throws FailoverLogException, InterruptedException {
    return "";
  }

  void follow() throws FailoverLogException, InterruptedException {
    if (at.step() == Step.AIMED) {
      aim();
    }
    if (at.step() == Step.DEMOTED) {
      demote();
    }
    if (at.step() == Step.PROMOTED) {
      promote();
    } else {
      rollBack();
    }
  }

  void next(boolean reached, Step next, String otherwise, Duration limit)
      throws InterruptedException {
    at = at.at(reached ? next : Step.BACK);
    givenUp =
        !reached && ClusterSwitchoverRules.hasOtherPrimary(mainSide(), at.leader())
            ? supervisorContext.managers().manager(main).displayName()
                + " changed the primary of "
                + seen(main).cluster().name()
                + " during the switchover"
            : "%s %s within %d s%s"
                .formatted(seen(standby).cluster().name(), otherwise, limit.toSeconds(), rejection);
  }

  ClusterObservations seen(ClusterId cluster) {
    return supervisorContext.monitors().cluster(cluster).orElseThrow().observations();
  }

  Side mainSide() throws InterruptedException {
    ManagerStatus status = status(main);
    return new Side(seen(main), status);
  }

  private void promote() throws FailoverLogException, InterruptedException {
    Node writer = makeWritable(standby, this::promotion, main);
    if (writer == null) {
      return;
    }
    supervisorContext.records().withdrawPrimary(main, token);
    open.phase(
        IncidentPhase.WRITABLE,
        supervisorContext.observer(),
        writer.name() + " accepts writes",
        open.withOutage("rto_ms", Map.of("node", writer.name())));
    Cluster old = seen(main).cluster();
    String remark = cleanUpAfterPromotion();
    Node follower = old.node(at.leader()).orElseThrow();
    boolean streams = until(SETTLING, main, Map.of(), () -> follows(writer));
    report.streamingAgain(
        streams ? List.of(follower) : List.of(), streams ? List.of() : List.of(follower));
    state.completed();
    end(
        DecisionOutcome.SWITCH_OVER,
        "%s is the main cluster, and %s accepts writes%s%s"
            .formatted(
                seen(standby).cluster().name(),
                writer.name(),
                streams ? "" : "; " + follower.name() + " is not streaming from it yet",
                remark));
  }

  private boolean follows(Node writer) {
    int timeline =
        seen(standby)
            .node(writer.id())
            .flatMap(NodeObservations::current)
            .map(ServerState::timeline)
            .orElse(0);
    return writer.id().equals(seen(standby).cluster().primary())
        && seen(main).cluster().primary() == null
        && seen(main)
            .node(at.leader())
            .flatMap(NodeObservations::current)
            .map(ServerState::receiver)
            .filter(receiver -> receiver.streaming() && receiver.timeline() == timeline)
            .isPresent();
  }

  private void rollBack() throws FailoverLogException, InterruptedException {
    Node writer = makeWritable(main, this::restoration, standby);
    if (writer != null) {
      String remark = cleanUpAfterRollback();
      open.outageBegan(OptionalLong.empty());
      report.released(writer, givenUp);
      state.completed();
      end(
          DecisionOutcome.NOTHING,
          "%s; %s accepts writes as before%s".formatted(givenUp, writer.name(), remark));
    }
  }

  /**
   * Returns whether the other cluster was made writable during an interruption, or the primary to
   * demote was replaced. Its successor may still be in recovery, and would then look like a standby
   * leader.
   */
  private boolean isOverruled() throws InterruptedException {
    return writer(at.step() == Step.PROMOTED ? main : standby) != null
        || (at.step() == Step.DEMOTED
            && ClusterSwitchoverRules.hasOtherPrimary(mainSide(), at.leader()));
  }

  @Nullable Node writer(ClusterId cluster) {
    return ClusterSwitchoverRules.writer(seen(cluster)).orElse(null);
  }

  /**
   * Makes a cluster writable, unless the other one already is.
   *
   * @return the writable node; null after recording a failure
   */
  private @Nullable Node makeWritable(ClusterId cluster, Change change, ClusterId other)
      throws FailoverLogException, InterruptedException {
    if (writer(other) == null) {
      until(LONGEST, cluster, change, () -> writer(cluster) != null || writer(other) != null);
    }
    Node stray = writer(other);
    Node writer = writer(cluster);
    if (stray == null && writer != null) {
      return writer;
    }
    String why =
        stray == null
            ? seen(cluster).cluster().name() + " does not accept writes" + rejection
            : stray.name() + " unexpectedly accepts writes";
    state.blocked(open, ClusterSwitchoverRules.RULE, why);
    state.store(open);
    end(DecisionOutcome.NOTHING, why + "; check which node is the primary, and " + roleSetting());
    return null;
  }

  /**
   * Sends the change until the manager accepts it, then waits for the condition.
   *
   * @param config empty to wait only
   */
  boolean until(
      Duration limit, ClusterId cluster, Map<String, @Nullable Object> config, Reached reached)
      throws FailoverLogException, InterruptedException {
    return until(limit, cluster, config.isEmpty() ? null : () -> config, reached);
  }

  boolean until(Duration limit, ClusterId cluster, @Nullable Change change, Reached reached)
      throws FailoverLogException, InterruptedException {
    long begun = supervisorContext.time().nanoTime();
    long next = begun;
    boolean told = change == null;
    for (long now = begun;
        now - begun < limit.toNanos();
        now = supervisorContext.time().nanoTime()) {
      if (!supervisorContext.leadership().leading()
          || supervisorContext.leadership().token() != token) {
        throw new FailoverLogException(
            FailoverLogException.Kind.NOT_LEADING, "this instance is no longer the leader");
      }
      if (!told && isOverruled()) {
        return false;
      }
      if (!told && change != null && now - next >= 0) {
        told = send(cluster, change);
        next = now + BETWEEN_REQUESTS.toNanos();
      }
      if (told && reached.now()) {
        return true;
      }
      supervisorContext.time().sleep(pollInterval);
    }
    return false;
  }

  /** Records the intent and sends the change, unless the intent has become stale. */
  private boolean send(ClusterId cluster, Change change)
      throws FailoverLogException, InterruptedException {
    Cluster of = seen(cluster).cluster();
    Node leader = supervisorContext.managers().status(of).leader(of).orElse(null);
    Map<String, @Nullable Object> config = change.patch();
    if (config == null || config.isEmpty()) {
      return config != null;
    }
    long before = supervisorContext.time().nanoTime();
    supervisorContext.records().intend(ordered, at, token);
    ordered = ordered.at(at);
    if (supervisorContext.time().nanoTime() - before
        >= supervisorContext.timeouts().intent().toNanos()) {
      return false;
    }
    var response = supervisorContext.managers().patchConfig(of, leader, config);
    rejection =
        response.done()
            ? ""
            : " (a request for %s failed: %s)".formatted(of.name(), response.words());
    return response.done();
  }

  private void end(DecisionOutcome outcome, String words) throws FailoverLogException {
    supervisorContext
        .records()
        .recordResult(ordered, ClusterSwitchoverRules.result(outcome, words), token);
  }

  ManagerStatus status(ClusterId cluster) throws InterruptedException {
    return supervisorContext.managers().status(seen(cluster).cluster());
  }

  void reportOutage() {
    NodeObservations old = seen(main).node(at.leader()).orElseThrow();
    if (!old.acceptsWrites()) {
      open.outageBegan(old.unusableSince());
      open.phase(
          IncidentPhase.QUIESCED,
          supervisorContext.observer(),
          old.node().name() + " no longer accepts writes",
          Map.of("node", old.node().name()));
    }
  }
}
