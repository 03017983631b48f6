package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.domain.SwitchoverForecast;
import org.failoverdashboard.core.domain.SwitchoverPlan;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Does the slow and uncertain work of a switchover while the primary still accepts writes.
 *
 * <p>Invariants: the primary keeps enough synchronous standbys. Every upstream is recorded before
 * it changes, so any leader instance can restore it. Standbys move as late as possible, because a
 * cascading standby neither confirms commits nor witnesses the primary.
 */
final class SwitchoverPreparation {
  private static final Duration MEASUREMENT_TIME = Duration.ofSeconds(4);
  private static final Duration MIN_IMPROVEMENT = Duration.ofSeconds(1);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(30);

  /** WAL arrives in messages of up to 128 kB, which take seconds on a link that loses packets. */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(8);

  /** Applies while the primary's commits may depend on the target alone. */
  private static final Duration SHORT_STALL_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(8);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final long MIN_RESERVE_BYTES = 128 << 10;

  /** Exceeds the time from the end of the preparation until writes stop. */
  private static final Duration RESERVE_TIME = Duration.ofSeconds(3);

  /**
   * @param remaining the standbys, other than the relay, that the primary needs until its writes
   *     stop
   * @param detached the standbys that were detached because they cannot follow the target yet
   * @param relay the standby through which the target receives its WAL; null if it streams from the
   *     primary
   * @param catchUp the expected wait for the last WAL
   */
  record Result(
      List<Node> remaining,
      List<StandbyPosition> detached,
      @Nullable Node relay,
      Duration catchUp,
      boolean stopsPrimary) {}

  private final SwitchoverOptions options;
  private final Node primary;
  private final Node target;
  private final Failover failover;
  private final NodeOperations servers;
  private final Time time;
  private final WalTransfer transfer;
  private final SwitchoverReplay replay;
  private final SegmentFiller filler;
  private WaitTimer sinceLeaseCheck;
  private WaitTimer sinceTargetCheck;
  private @Nullable Node relay;

  SwitchoverPreparation(
      SwitchoverOptions options,
      Node primary,
      Failover failover,
      NodeOperations servers,
      Time time) {
    this.options = options;
    this.primary = primary;
    this.target = options.plan().target();
    this.failover = failover;
    this.servers = servers;
    this.time = time;
    this.transfer = new WalTransfer(target, servers, time);
    this.replay = new SwitchoverReplay(target, servers, time);
    this.filler = new SegmentFiller(primary, options.plan().awaitedStandbys(), servers, time);
    this.sinceLeaseCheck = new WaitTimer(time);
    this.sinceTargetCheck = new WaitTimer(time);
  }

  /**
   * @param others the reachable standbys except the target
   */
  Result run(List<Node> others, TargetFollowers followers)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    options.shutdown().prepare();
    followers.testLogins(others, this::check);
    while (options.shutdown().isPreparing()) {
      time.sleep(POLL_INTERVAL);
      check();
    }
    Duration catchUp = catchUpTarget(others);
    boolean replaysPromptly = awaitReplay();
    NodeOperations.WalStatus wal = walStatus(primary);
    WaitTimer sinceStatus = new WaitTimer(time);
    boolean fillsSegment = options.distantFollowers() && replaysPromptly && keepsUp(catchUp);
    // With archiving, the shutdown sends the rest of the segment and starts a new one (xlog.c,
    // ShutdownXLOG).
    boolean shutdownEndsSegment = wal.archives() && options.shutdown().isPlanned();
    if (fillsSegment && !shutdownEndsSegment && !filler.fill(wal, 0, this::check)) {
      catchUp = catchUpTarget(others);
    }

    boolean keepsUp = replaysPromptly && keepsUp(catchUp);
    List<Node> spare =
        options
            .plan()
            .spareStandbys(others.stream().filter(it -> !it.equals(relay)).toList(), keepsUp);
    List<Node> needed = others.stream().filter(it -> !spare.contains(it)).toList();
    WaitTimer.Check check = keepsUp ? this::checkTarget : this::check;
    sinceTargetCheck = new WaitTimer(time);
    followers.attach(spare, CONNECT_TIMEOUT, check);
    followers.require(needed);
    List<StandbyPosition> detached =
        List.copyOf(
            failover
                .standbys()
                .startDetach(spare.stream().filter(it -> !followers.isAttached(it)).toList())
                .await()
                .values());
    followers.awaitPosition(walStatus(target).flushed(), check);
    followers.require(needed);
    requirePromptReplay(followers.awaitedDuringPause(needed), check);
    boolean slowShutdown =
        shutdownEndsSegment && (fillsSegment ? !fillBeforeShutdown(wal, sinceStatus) : !keepsUp);
    check();
    // The shutdown checkpoint would not reach a target that streams through a relay.
    boolean stopsPrimary = relay == null && (!slowShutdown || options.shutdown().avoidsCopy());
    return new Result(
        needed.stream().filter(it -> !it.equals(relay)).toList(),
        detached,
        relay,
        catchUp,
        stopsPrimary);
  }

  private boolean keepsUp(Duration catchUp) {
    return relay == null && catchUp.compareTo(SwitchoverForecast.CAUGHT_UP) <= 0;
  }

  /** Leaves room in the segment for what clients write until the shutdown. */
  private boolean fillBeforeShutdown(NodeOperations.WalStatus earlier, WaitTimer sinceEarlier)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    NodeOperations.WalStatus wal = walStatus(primary);
    long expectedBytes =
        wal.flushed().bytesAheadOf(earlier.flushed())
            * RESERVE_TIME.toMillis()
            / Math.max(1, sinceEarlier.elapsed().toMillis());
    return filler.fill(wal, MIN_RESERVE_BYTES + expectedBytes, this::check);
  }

  /** Returns how long the target would need to receive its missing WAL if writes stopped now. */
  private Duration catchUpTarget(List<Node> others)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    WalTransfer.Progress progress = awaitLeastLag();
    if (progress.takesLongerThan(SwitchoverForecast.RELAY_THRESHOLD) && startRelay(others)) {
      progress = awaitLeastLag();
    }
    if (progress.remaining() == null) {
      throw transfer.failure(progress);
    }
    Duration pause = progress.total();
    if (pause.compareTo(options.pauseLimit().catchUp()) > 0) {
      throw new SwitchoverException(
          SwitchoverRules.LONG_PAUSE_RULE,
          "%s cannot catch up while writes continue, so they would pause for about %s. Reduce the write load, or override %s"
              .formatted(target.name(), UnitFormat.time(pause), SwitchoverRules.LONG_PAUSE_RULE));
    }
    return pause;
  }

  /** Waits for as long as the lag shrinks. */
  private WalTransfer.Progress awaitLeastLag()
      throws SwitchoverException, FailoverLogException, InterruptedException {
    WaitTimer timer = new WaitTimer(time);
    WalTransfer.Progress progress = measureLag();
    boolean shrinks = progress.remaining() != null;
    while (shrinks
        && progress.takesLongerThan(SwitchoverForecast.CAUGHT_UP)
        && !timer.hasReached(CATCH_UP_TIMEOUT)) {
      Duration previous = progress.total();
      progress = measureLag();
      shrinks = !progress.takesLongerThan(previous.minus(MIN_IMPROVEMENT));
    }
    return progress;
  }

  private WalTransfer.Progress measureLag()
      throws SwitchoverException, FailoverLogException, InterruptedException {
    return transfer.await(
        walStatus(primary).flushed(), MEASUREMENT_TIME, STALL_TIMEOUT, this::check);
  }

  /**
   * Waits before any standby moves, and returns whether the target replays promptly. A stalled
   * follower may move, because that terminates the sessions that block its replay.
   */
  private boolean awaitReplay()
      throws SwitchoverException, FailoverLogException, InterruptedException {
    SwitchoverReplay.Backlog backlog =
        replay.await(options.plan().targetQuorum(), this::check).orElse(null);
    if (backlog == null) {
      return true;
    }
    boolean onTarget = backlog.standby().equals(target);
    if ((onTarget || !backlog.stalled()) && !options.acceptsLongPause()) {
      throw backlog.refusal();
    }
    return !onTarget;
  }

  /** Repeats the test just before writes stop, because a backlog can build up within seconds. */
  private void requirePromptReplay(SwitchoverPlan.Quorum followers, WaitTimer.Check check)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    if (options.acceptsLongPause()) {
      return;
    }
    SwitchoverReplay.Backlog backlog = replay.await(followers, check).orElse(null);
    if (backlog != null) {
      throw backlog.refusal();
    }
  }

  /**
   * Lets the target stream from a standby with less than half of its lag, and returns whether there
   * is one.
   */
  private boolean startRelay(List<Node> others)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    List<Node> candidates =
        options.plan().possibleRelays().stream().filter(others::contains).toList();
    Lsn end = walStatus(primary).flushed();
    long lagLimit = end.bytesAheadOf(walStatus(target).flushed()) / 2;
    Map<Node, Long> lags =
        failover
            .executor()
            .begin(candidates, it -> end.bytesAheadOf(servers.walStatus(it).flushed()))
            .await();
    ToLongFunction<Node> lag = it -> lags.getOrDefault(it, Long.MAX_VALUE);
    Node best =
        candidates.stream()
            .filter(it -> lag.applyAsLong(it) < lagLimit)
            .min(Comparator.comparingLong(lag))
            .orElse(null);
    if (best == null || options.environment().loginError(target, best).isPresent()) {
      return false;
    }
    failover.standbys().recordAttachIntent(List.of(target));
    try {
      relay = failover.standbys().attach(target, best) ? best : null;
    } catch (NodeOperationException failure) {
      throw new SwitchoverException(WalTransfer.BEHIND_RULE, failure);
    }
    return relay != null;
  }

  /** Retries once, because a link that loses packets is a reason to switch over. */
  private NodeOperations.WalStatus walStatus(Node node)
      throws SwitchoverException, FailoverLogException {
    boolean mayRetry = node.equals(primary);
    while (true) {
      try {
        return servers.walStatus(node);
      } catch (NodeOperationException failure) {
        if (!mayRetry || failure.gone()) {
          throw new SwitchoverException(
              node.equals(primary) ? "primary-not-well" : "target-lost", failure);
        }
        mayRetry = false;
        check();
      }
    }
  }

  /** The supervisor makes no decisions during the preparation, so any failure must end it. */
  private void check() throws SwitchoverException, FailoverLogException {
    String interruption = options.environment().interruption().orElse(null);
    if (interruption != null) {
      throw new SwitchoverException("interrupted", interruption);
    }
    if (sinceLeaseCheck.hasReached(WaitTimer.INTERVAL)) {
      failover.authorizer().confirmIntent(FailoverStep.DETACH, target);
      sinceLeaseCheck = new WaitTimer(time);
    }
  }

  /** Also verifies that the target still receives the primary's commits. */
  private void checkTarget()
      throws SwitchoverException, FailoverLogException, InterruptedException {
    check();
    if (sinceTargetCheck.hasReached(WaitTimer.INTERVAL)) {
      WalTransfer.Progress progress =
          transfer.await(
              walStatus(primary).flushed(), Duration.ZERO, SHORT_STALL_TIMEOUT, this::check);
      if (progress.remaining() == null) {
        throw transfer.failure(progress);
      }
      sinceTargetCheck = new WaitTimer(time);
    }
  }
}
