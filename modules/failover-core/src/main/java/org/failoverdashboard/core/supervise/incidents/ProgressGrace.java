package org.failoverdashboard.core.supervise.incidents;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.domain.FailoverGuard;
import org.failoverdashboard.monitoring.api.observations.ReturnedPrimaries;
import org.jspecify.annotations.Nullable;

/**
 * Times the steps that normally end by themselves. They count as a refusal only if they overrun.
 */
public final class ProgressGrace {
  /** Another instance confirms a failure within a few probe intervals. */
  public static final Duration VOTE_WAIT = Duration.ofSeconds(10);

  private @Nullable Long voteWaitStart;
  private @Nullable Long fenceWaitStart;

  /** Whether the failover waits only for votes, or for guards that votes or time can clear. */
  public boolean awaitsVotes(Decision decision, long nowNanos) {
    List<String> guards =
        decision.vetoes().stream()
            .filter(veto -> veto.passesInMs() == null)
            .map(GuardVeto::guard)
            .filter(guard -> !guard.equals(FailoverGuard.CIRCUIT_BREAKER.id()))
            .toList();
    if (!decision.rule().equals("vetoed")
        || !guards.equals(List.of(FailoverGuard.NOT_ENOUGH_INSTANCES.id()))) {
      return false;
    }
    voteWaitStart = Objects.requireNonNullElse(voteWaitStart, nowNanos);
    return nowNanos - voteWaitStart < VOTE_WAIT.toNanos();
  }

  /** Whether a former primary that cannot commit is being fenced. */
  public boolean awaitsFence(DecisionSnapshot snapshot) {
    if (!ReturnedPrimaries.onlyAwaitFencing(snapshot.observations())) {
      return false;
    }
    fenceWaitStart = Objects.requireNonNullElse(fenceWaitStart, snapshot.nowNanos());
    return snapshot.nowNanos() - fenceWaitStart < ReturnedPrimaries.FENCING_TIME.toNanos();
  }

  public void reset() {
    voteWaitStart = null;
    fenceWaitStart = null;
  }
}
