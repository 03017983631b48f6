package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.domain.CandidateSelector.Choice;
import org.failoverdashboard.core.domain.ReplayRules;
import org.failoverdashboard.core.domain.ReplayRules.Action;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Follows {@link ReplayRules} until the choice of the candidate is final. The wait precedes the
 * promotion request, because that request cannot be withdrawn.
 */
final class ReplayWait {
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(250);

  /** Paces the polls of a standby that fails at once. */
  private static final Duration POLL_PAUSE = Duration.ofMillis(20);

  /** Runs before each poll, and returns the reason to stop, if there is one. */
  @FunctionalInterface
  interface Guard {
    Optional<Choice.Refuse> check() throws FailoverLogException;
  }

  private final FailoverStandbys standbys;
  private final ReplayMeter meter;
  private final Time time;
  private final Map<NodeId, Long> unresponsiveSinceNanos = new HashMap<>();
  private final Set<NodeId> failedSources = new HashSet<>();

  ReplayWait(FailoverStandbys standbys, FailoverListener listener, Time time) {
    this.standbys = standbys;
    this.meter = new ReplayMeter(listener, time);
    this.time = time;
  }

  /** Returns at once, without I/O, if there is nothing to wait for. */
  Choice await(Guard guard) throws FailoverLogException, InterruptedException {
    for (int polls = 0; ; polls++) {
      ReplayRules rules = measure();
      Action action = rules.decide(failedSources);
      if (action instanceof Action.Proceed(Choice choice)) {
        standbys.setLateFollowers(
            rules.positions().stream()
                .filter(it -> rules.isReplaying(it) || rules.unavailable().contains(it.node().id()))
                .map(StandbyPosition::node)
                .toList());
        return choice;
      }
      Optional<Choice.Refuse> refusal = guard.check();
      if (refusal.isPresent()) {
        return refusal.get();
      }
      if (action instanceof Action.Await(List<Node> awaited, StandbyPosition bottleneck)) {
        meter.report(bottleneck.node(), bottleneck.replay().remainingBytes());
        poll(awaited, polls == 0);
      } else if (action instanceof Action.Transfer(StandbyPosition source, Node receiver)
          && !standbys.transferWal(source, receiver)) {
        failedSources.add(source.node().id());
      }
    }
  }

  private ReplayRules measure() {
    Map<NodeId, ReplayRules.Pace> paces = new HashMap<>();
    Set<NodeId> unavailable = new HashSet<>(standbys.excludedNodes());
    for (StandbyPosition standby : standbys.positions()) {
      NodeId id = standby.node().id();
      ReplayRules.Pace pace = meter.measure(standby.node(), standby.replay().remainingBytes());
      paces.put(id, pace);
      long now = time.nanoTime();
      if (now - unresponsiveSinceNanos.getOrDefault(id, now)
          >= ReplayRules.STALL_TIMEOUT.toNanos()) {
        unavailable.add(id);
      } else if (pace.isStalled() && standby.hasBacklog() && standby.replay().idle()) {
        standbys.update(standby.withoutUnreplayedWal());
      }
    }
    return new ReplayRules(standbys.topology(), standbys.positions(), paces, unavailable);
  }

  /** Most backlogs end within the first poll, so no other standby may delay that one. */
  private void poll(List<Node> awaited, boolean first) throws InterruptedException {
    List<Node> nodes = awaited;
    if (!first) {
      time.sleep(POLL_PAUSE);
      nodes =
          standbys.positions().stream()
              .map(StandbyPosition::node)
              .filter(it -> !standbys.excludedNodes().contains(it.id()))
              .toList();
    }
    nodes.forEach(node -> unresponsiveSinceNanos.putIfAbsent(node.id(), time.nanoTime()));
    standbys
        .awaitReplay(nodes, awaited, POLL_TIMEOUT)
        .forEach(node -> unresponsiveSinceNanos.remove(node.id()));
  }
}
