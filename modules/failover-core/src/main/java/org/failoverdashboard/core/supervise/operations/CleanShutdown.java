package org.failoverdashboard.core.supervise.operations;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.StandbyNameResolver;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.PrimaryShutdown;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Stops the primary of a switchover through the rejoin command, so that it needs no rewind. A
 * rewind would copy all retained WAL again.
 */
final class CleanShutdown implements PrimaryShutdown {
  /** The supervisor waits for it, so it must be short. The checkpoint continues afterwards. */
  private static final Duration CHECKPOINT_TIMEOUT = Duration.ofSeconds(10);

  /** The time for the command to reach the host. Writes are interrupted meanwhile. */
  private static final Duration COMMAND_START_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Replaces both timeouts if a rewind is possible, because avoiding that is worth no long outage.
   */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(6);

  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private static final Duration PREPARATION_TIMEOUT = Duration.ofSeconds(15);

  private final SupervisorContext context;
  private final RejoinAction action;
  private final RejoinAction.Request request;
  private final boolean avoidsCopy;
  private final boolean mayRunUnprepared;
  private final AtomicReference<RejoinAction.@Nullable Result> result = new AtomicReference<>();
  private RejoinAction.@Nullable PreparedStop prepared;
  private long preparationDeadline;

  private CleanShutdown(
      SupervisorContext context,
      RejoinAction action,
      RejoinAction.Request request,
      boolean avoidsCopy,
      boolean distant) {
    this.context = context;
    this.action = action;
    this.request = request;
    this.avoidsCopy = avoidsCopy;
    // On long links, the logins of an unprepared command would add seconds to the outage.
    this.mayRunUnprepared = avoidsCopy || !distant;
  }

  /** Decides whether the primary can be stopped. Call it while the primary still accepts writes. */
  static PrimaryShutdown create(
      SupervisorContext context,
      ClusterObservations observations,
      Node target,
      Readiness readiness,
      boolean distant) {
    NodeObservations primary = observations.primary().orElseThrow();
    RejoinAction action = context.rejoin().filter(it -> it.canStop(primary.node())).orElse(null);
    if (action == null || readiness.hostScriptFails(primary.node())) {
      return NONE;
    }
    try {
      context.servers().checkpoint(primary.node(), CHECKPOINT_TIMEOUT);
    } catch (NodeOperationException error) {
      context.errors().failed("run a checkpoint before the switchover", error);
    }
    return new CleanShutdown(
        context,
        action,
        new RejoinAction.Request(
            observations.cluster(),
            primary.node(),
            target,
            StandbyNameResolver.of(primary, observations),
            null,
            false),
        readiness.rewindMayFail(target),
        distant);
  }

  @Override
  public void prepare() {
    preparationDeadline = context.nanoTime() + PREPARATION_TIMEOUT.toNanos();
    prepared = action.prepareStop(request, result::set).orElse(null);
  }

  @Override
  public boolean isPreparing() {
    return prepared != null
        && !prepared.isReady()
        && result.get() == null
        && context.nanoTime() - preparationDeadline < 0;
  }

  @Override
  public boolean isPlanned() {
    return cannotPrepare()
        ? mayRunUnprepared
        : prepared != null && prepared.isReady() && result.get() == null;
  }

  private boolean cannotPrepare() {
    RejoinAction.Result ended = result.get();
    return prepared == null || (ended != null && ended.outdated());
  }

  @Override
  public boolean avoidsCopy() {
    return avoidsCopy;
  }

  @Override
  public void cancel() {
    if (prepared != null) {
      prepared.cancel();
    }
  }

  /**
   * A WAL sender exits once its standby has flushed the shutdown checkpoint (PostgreSQL's
   * walsender.c, {@code WalSndDone}). The server itself may wait much longer, for its archiver or
   * another standby.
   */
  @Override
  public void run(Duration limit) throws NodeOperationException, InterruptedException {
    long startNanos = context.time().nanoTime();
    if (cannotPrepare()) {
      if (!mayRunUnprepared) {
        return;
      }
      result.set(null);
      action.stopForSwitchover(request, result::set);
    } else if (isPlanned()) {
      Objects.requireNonNull(prepared).stop();
    } else {
      RejoinAction.Result ended = result.get();
      throw stopFailure(ended == null ? "the host script did not respond in time" : ended.cause());
    }
    while (!context.servers().awaitStreamEnd(request.primary())) {
      RejoinAction.Result stopResult = result.get();
      if (stopResult != null) {
        throw stopFailure(stopResult.cause());
      }
      Duration timeout = Collections.min(List.of(timeout(), limit));
      if (context.time().nanoTime() - startNanos >= timeout.toNanos()) {
        throw stopFailure("it was still running after " + UnitFormat.time(timeout));
      }
      context.time().sleep(POLL_INTERVAL);
    }
  }

  private Duration timeout() {
    if (!avoidsCopy) {
      return SHORT_TIMEOUT;
    }
    return currentState(request.node()).isPresent() ? COMMAND_START_TIMEOUT : SHUTDOWN_TIMEOUT;
  }

  private Optional<ServerState> currentState(Node node) {
    return context
        .monitors()
        .cluster(request.cluster().id())
        .flatMap(it -> it.observations().node(node.id()))
        .flatMap(NodeObservations::current);
  }

  private NodeOperationException stopFailure(String cause) {
    return new NodeOperationException(
        false,
        request.node().name()
            + " was not stopped before the promotion, and "
            + (avoidsCopy ? "may need a full copy: " : "will be rewound: ")
            + cause);
  }
}
