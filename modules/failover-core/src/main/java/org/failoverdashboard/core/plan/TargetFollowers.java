package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.domain.SwitchoverPlan;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Attaches standbys to the target of a switchover before its promotion, which proves the new
 * replication path.
 */
final class TargetFollowers {
  private static final Duration LOGIN_TEST_TIMEOUT = Duration.ofSeconds(12);
  private static final Duration LOGIN_POLL_INTERVAL = Duration.ofMillis(10);

  /** The wait for further standbys, once the target has enough. */
  private static final Duration OPTIONAL_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(15);

  /** A standby that cannot log in to the target may be unable to return to the primary too. */
  private static final int MAX_FAILED_TRIALS = 2;

  private final SwitchoverOptions options;
  private final SwitchoverPlan plan;
  private final Failover failover;
  private final NodeOperations servers;
  private final Time time;
  private final Set<Node> streaming = new LinkedHashSet<>();

  /**
   * Standbys without a usable slot on the target. They drop it after the promotion, because a
   * rollback would not restore it.
   */
  private final Set<Node> untested = new LinkedHashSet<>();

  private final Map<Node, String> errors = new ConcurrentHashMap<>();

  TargetFollowers(SwitchoverOptions options, Failover failover, NodeOperations servers, Time time) {
    this.options = options;
    this.plan = options.plan();
    this.failover = failover;
    this.servers = servers;
    this.time = time;
    streaming.addAll(plan.targetCascades());
  }

  boolean isAttached(Node standby) {
    return streaming.contains(standby);
  }

  /** Whether the target needs no further standby. */
  boolean suffice() {
    return plan.isServedBy(usableWith(List.of()));
  }

  /**
   * Returns the standbys whose replay the paused writes would wait for.
   *
   * @param late the standbys that move after writes have stopped; they are tried in turn, so each
   *     of them counts
   */
  SwitchoverPlan.Quorum awaitedDuringPause(List<Node> late) {
    List<Node> awaited = usableWith(List.of());
    awaited.retainAll(plan.targetQuorum().members());
    if (suffice()) {
      return new SwitchoverPlan.Quorum(plan.targetQuorum().needed(), awaited);
    }
    awaited.addAll(candidates(late));
    return new SwitchoverPlan.Quorum(awaited.size(), awaited);
  }

  /** Tries the logins from the hosts, which interrupts no stream. */
  void testLogins(List<Node> standbys, WaitTimer.Check check)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    List<Node> candidates = candidates(standbys);
    AtomicInteger running = new AtomicInteger(candidates.size());
    ParallelExecutor.Pending<Integer> tests =
        failover
            .executor()
            .begin(
                candidates,
                standby -> {
                  options
                      .environment()
                      .loginError(standby, plan.target())
                      .ifPresent(error ->
                          errors.put(
                              standby,
                              "%s cannot log in to %s for replication: %s"
                                  .formatted(standby.name(), plan.target().name(), error)));
                  return running.decrementAndGet();
                });
    try {
      WaitTimer timer = new WaitTimer(time);
      while (running.get() > 0 && !timer.hasReached(LOGIN_TEST_TIMEOUT)) {
        time.sleep(LOGIN_POLL_INTERVAL);
        check.run();
      }
    } finally {
      tests.cancel();
    }
    require(standbys);
  }

  /** Attaches the followers among these standbys, one at a time until the first has connected. */
  void attach(List<Node> standbys, Duration timeout, WaitTimer.Check check)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    List<Node> waiting = new ArrayList<>(candidates(standbys));
    for (int trial = 0;
        trial < MAX_FAILED_TRIALS && streaming.isEmpty() && !waiting.isEmpty();
        trial++) {
      connect(List.of(waiting.removeFirst()), timeout, check);
    }
    if (!waiting.isEmpty() && !usableWith(List.of()).isEmpty()) {
      connect(waiting, timeout, check);
    }
  }

  /** Fails unless the target has enough standbys, assuming that the given ones will connect. */
  void require(List<Node> expected) throws SwitchoverException {
    List<Node> usable = usableWith(candidates(expected));
    if (plan.isServedBy(usable) || options.acceptsUnreadyTarget()) {
      return;
    }
    String causes =
        plan.followers().stream()
            .filter(it -> !usable.contains(it))
            .map(it -> errors.getOrDefault(it, it.name() + " was not attached"))
            .collect(Collectors.joining("; "));
    throw new SwitchoverException(
        SwitchoverRules.NOT_READY_RULE,
        "%s would %s: %s. Fix the cause, or override %s"
            .formatted(
                plan.target().name(),
                plan.targetQuorum().isMetBy(usable)
                    ? "have no standby"
                    : "lack synchronous standbys",
                causes,
                SwitchoverRules.NOT_READY_RULE));
  }

  /**
   * Waits until the standbys that must confirm the target's commits have streamed up to the
   * position.
   */
  void awaitPosition(Lsn position, WaitTimer.Check check)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    List<Node> caughtUp = new ArrayList<>(plan.targetCascades());
    List<Node> behind = new ArrayList<>(streaming);
    behind.removeAll(caughtUp);
    behind.retainAll(plan.targetQuorum().members());
    WaitTimer timer = new WaitTimer(time);
    while (!behind.isEmpty() && !plan.targetQuorum().isMetBy(caughtUp)) {
      if (timer.hasReached(CATCH_UP_TIMEOUT)) {
        if (options.acceptsLongPause()) {
          return;
        }
        throw new SwitchoverException(
            SwitchoverRules.LONG_PAUSE_RULE,
            "%s did not catch up with %s within %s, and commits would wait for it. Check that link, or override %s"
                .formatted(
                    behind.getFirst().name(),
                    plan.target().name(),
                    UnitFormat.time(CATCH_UP_TIMEOUT),
                    SwitchoverRules.LONG_PAUSE_RULE));
      }
      check.run();
      caughtUp.addAll(poll(behind, position));
      timer.countPoll();
      streaming.removeAll(errors.keySet());
      behind.removeIf(it -> caughtUp.contains(it) || errors.containsKey(it));
    }
  }

  private void connect(List<Node> standbys, Duration timeout, WaitTimer.Check check)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    failover.standbys().recordAttachIntent(standbys);
    Map<Node, Boolean> attached =
        onEach(standbys, standby -> failover.standbys().attach(standby, plan.target()));
    List<Node> connecting = new ArrayList<>();
    for (Node standby : standbys) {
      Boolean changed = attached.get(standby);
      if (changed != null) {
        (changed ? connecting : untested).add(standby);
      }
    }
    WaitTimer timer = new WaitTimer(time);
    while (!connecting.isEmpty() && !timer.hasReached(suffice() ? OPTIONAL_TIMEOUT : timeout)) {
      check.run();
      streaming.addAll(poll(connecting, Lsn.ZERO));
      timer.countPoll();
      connecting.removeIf(it -> streaming.contains(it) || errors.containsKey(it));
    }
    for (Node standby : connecting) {
      errors.put(
          standby,
          "%s could not open a replication connection to %s at %s (its PostgreSQL log has the error; check pg_hba.conf, the password, the certificates and the firewall)"
              .formatted(standby.name(), plan.target().name(), plan.target().replicationAddress()));
    }
  }

  /** Returns the standbys that have reached the position. */
  private List<Node> poll(List<Node> standbys, Lsn position) throws InterruptedException {
    boolean needed = !plan.targetQuorum().isMetBy(streaming);
    Map<Node, Boolean> reached =
        onEach(
            standbys,
            standby ->
                servers.awaitStream(
                    standby,
                    plan.target(),
                    position,
                    needed && plan.targetQuorum().members().contains(standby),
                    WaitTimer.INTERVAL));
    return standbys.stream().filter(it -> reached.getOrDefault(it, false)).toList();
  }

  private Map<Node, Boolean> onEach(List<Node> standbys, ParallelExecutor.Task<Boolean> task)
      throws InterruptedException {
    return failover
        .executor()
        .begin(
            standbys,
            standby -> {
              try {
                return task.with(standby);
              } catch (NodeOperationException failure) {
                errors.put(standby, failure.reason());
                throw failure;
              }
            })
        .await();
  }

  private List<Node> candidates(List<Node> standbys) {
    return plan.followers().stream()
        .filter(it -> standbys.contains(it) && !streaming.contains(it) && !errors.containsKey(it))
        .toList();
  }

  private List<Node> usableWith(List<Node> expected) {
    List<Node> usable = new ArrayList<>(streaming);
    usable.addAll(untested);
    usable.addAll(expected);
    return usable;
  }
}
