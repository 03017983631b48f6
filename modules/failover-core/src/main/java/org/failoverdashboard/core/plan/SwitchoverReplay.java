package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.domain.SwitchoverForecast;
import org.failoverdashboard.core.domain.SwitchoverPlan.Quorum;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.plan.NodeOperations.WalStatus;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Waits, while the primary still accepts writes, until replay would hardly prolong a switchover.
 *
 * <p>The size of a backlog says little about its replay time. A standby therefore passes by
 * replaying the WAL that it held at the start of a short round.
 */
record SwitchoverReplay(Node target, NodeOperations servers, Time time) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** The received WAL can end within a record, which cannot be replayed yet. */
  private static final long NEGLIGIBLE_BYTES = 256 << 10;

  /**
   * @param stalled whether nothing was replayed in the last round
   */
  record Backlog(Node standby, long bytes, boolean stalled) {
    SwitchoverException refusal() {
      return new SwitchoverException(
          SwitchoverRules.LONG_PAUSE_RULE,
          "%s has %s of WAL to replay, and writes would pause until it has finished. %s, or override %s"
              .formatted(
                  standby.name(),
                  UnitFormat.bytes(bytes),
                  stalled
                      ? "Its replay does not advance: check it for conflicting queries"
                      : "Wait until it has caught up, reduce the write load",
                  SwitchoverRules.LONG_PAUSE_RULE));
    }
  }

  /**
   * Returns a backlog that remains, preferably the target's; empty if the target and enough
   * followers pass.
   */
  Optional<Backlog> await(Quorum followers, WaitTimer.Check check)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    WaitTimer total = new WaitTimer(time);
    WaitTimer stall = new WaitTimer(time);
    while (true) {
      List<Backlog> backlogs = runRound(followers, check);
      if (!backlogs.stream().allMatch(Backlog::stalled)) {
        stall = new WaitTimer(time);
      }
      if (backlogs.isEmpty() || total.hasReached(TIMEOUT) || stall.hasReached(STALL_TIMEOUT)) {
        return backlogs.stream().findFirst();
      }
    }
  }

  private List<Backlog> runRound(Quorum followers, WaitTimer.Check check)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    List<Node> standbys = new ArrayList<>(followers.members());
    standbys.addFirst(target);
    List<Node> passed = new ArrayList<>();
    Map<Node, WalStatus> atStart = new LinkedHashMap<>();
    WaitTimer timer = new WaitTimer(time);
    while (true) {
      List<Backlog> backlogs = new ArrayList<>();
      for (Node standby : standbys) {
        if (!passed.contains(standby) && (standby.equals(target) || !followers.isMetBy(passed))) {
          backlog(standby, atStart).ifPresentOrElse(backlogs::add, () -> passed.add(standby));
        }
      }
      if (followers.isMetBy(passed)) {
        backlogs.removeIf(it -> !it.standby().equals(target));
      }
      if (backlogs.isEmpty() || timer.hasReached(SwitchoverForecast.CAUGHT_UP)) {
        return backlogs;
      }
      time.sleep(POLL_INTERVAL);
      check.run();
    }
  }

  private Optional<Backlog> backlog(Node standby, Map<Node, WalStatus> atStart)
      throws SwitchoverException {
    try {
      WalStatus now = servers.walStatus(standby);
      WalStatus first = atStart.computeIfAbsent(standby, _ -> now);
      return first.flushed().bytesAheadOf(now.replayed()) <= NEGLIGIBLE_BYTES
          ? Optional.empty()
          : Optional.of(
              new Backlog(
                  standby,
                  now.flushed().bytesAheadOf(now.replayed()),
                  now.replayed().equals(first.replayed())));
    } catch (NodeOperationException failure) {
      if (standby.equals(target)) {
        throw new SwitchoverException("target-lost", failure);
      }
      // TargetFollowers decides whether the target can do without an unavailable standby.
      return Optional.empty();
    }
  }
}
