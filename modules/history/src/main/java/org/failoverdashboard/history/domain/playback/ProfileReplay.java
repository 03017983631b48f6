package org.failoverdashboard.history.domain.playback;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FailoverVerdict;
import org.failoverdashboard.core.api.FailoverVerdict.FailoverState;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.readiness.VerdictRules;
import org.failoverdashboard.history.api.playback.ProfileComparison;
import org.failoverdashboard.history.api.playback.ProfileComparison.ProfileOutcome;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import org.jspecify.annotations.Nullable;

/**
 * Replays recorded decisions under each timing profile and counts the failovers. A pure function.
 *
 * <p>A failover counts only if a recorded snapshot leads to one. Snapshots are about a second apart
 * and end when the primary is replaced, so some suspicions stay undetermined.
 */
public final class ProfileReplay {
  private enum Result {
    FAILOVER,
    NO_FAILOVER,
    UNDETERMINED
  }

  private ProfileReplay() {}

  /**
   * Compares the profiles.
   *
   * @param decisionEvents one cluster's {@code cluster.considered} events, oldest first
   * @param complete false if older events were left out
   */
  public static ProfileComparison compare(Iterable<DomainEvent> decisionEvents, boolean complete) {
    List<Suspicion> suspicions = new ArrayList<>();
    Suspicion openSuspicion = null;
    boolean allEventsReadable = true;
    for (DomainEvent event : decisionEvents) {
      DecisionSnapshot snapshot = DecisionReplayer.readSnapshot(event).orElse(null);
      if (snapshot == null) {
        allEventsReadable = false;
        continue;
      }
      Cluster cluster = snapshot.observations().cluster();
      if (openSuspicion != null
          && (openSuspicion.term != cluster.term()
              || event
                  .at()
                  .isAfter(openSuspicion.lastEventAt.plus(DecisionReplayer.INCIDENT_GAP)))) {
        openSuspicion = null;
      }
      if (snapshot.circumstances().failoverRunning()
          || snapshot.circumstances().request() != null) {
        continue;
      }
      if (openSuspicion == null && snapshot.diagnosis().kind().primaryLost()) {
        openSuspicion = new Suspicion(cluster.term());
        suspicions.add(openSuspicion);
      }
      if (openSuspicion != null) {
        openSuspicion.add(event, snapshot);
        if (snapshot.diagnosis().kind().acceptsWrites()) {
          openSuspicion = null;
        }
      }
    }
    return new ProfileComparison(
        suspicions.size(),
        complete && allEventsReadable,
        Arrays.stream(TimingProfile.values()).map(it -> countOutcomes(it, suspicions)).toList());
  }

  private static ProfileOutcome countOutcomes(TimingProfile profile, List<Suspicion> suspicions) {
    List<Result> results = suspicions.stream().map(it -> it.replay(profile).result()).toList();
    return new ProfileOutcome(
        profile.word(),
        Collections.frequency(results, Result.FAILOVER),
        Collections.frequency(results, Result.NO_FAILOVER),
        Collections.frequency(results, Result.UNDETERMINED));
  }

  /** The time from losing a primary until it accepts writes again or is replaced. */
  private static final class Suspicion {
    private final long term;
    private final Map<TimingProfile, Replay> replaysByProfile = new EnumMap<>(TimingProfile.class);
    private Instant lastEventAt = Instant.EPOCH;

    Suspicion(long term) {
      this.term = term;
    }

    Replay replay(TimingProfile profile) {
      return replaysByProfile.computeIfAbsent(profile, Replay::new);
    }

    void add(DomainEvent event, DecisionSnapshot snapshot) {
      lastEventAt = event.at();
      for (TimingProfile profile : TimingProfile.values()) {
        replay(profile).add(event, snapshot);
      }
    }
  }

  /** One suspicion under one profile. */
  private static final class Replay {
    private final TimingProfile profile;
    private boolean failedOver;

    /** The last snapshot shows a recovery or a lasting refusal. */
    private boolean outcomeSettled;

    /** The profile's wait ended at a time for which the evidence was not recorded. */
    private boolean evidenceMissing;

    private @Nullable Instant failoverDueAt;

    Replay(TimingProfile profile) {
      this.profile = profile;
    }

    void add(DomainEvent event, DecisionSnapshot recordedSnapshot) {
      if (failedOver) {
        return;
      }
      evidenceMissing |= failoverDueAt != null && event.at().isAfter(failoverDueAt);
      failoverDueAt = null;
      if (recordedSnapshot.diagnosis().kind().acceptsWrites()) {
        outcomeSettled = true;
        return;
      }
      Policy actualPolicy = recordedSnapshot.observations().cluster().policy();
      FailoverState actualState = VerdictRules.duringOutage(recordedSnapshot).state();
      if (profile.applyTo(actualPolicy).equals(actualPolicy)) {
        // This profile was in effect, so the record itself has the answer.
        failedOver = DecisionOutcome.FAIL_OVER.name().equals(event.payload().get("outcome"));
        outcomeSettled = actualState == FailoverState.ACTION_REQUIRED;
        return;
      }
      DecisionSnapshot replayedSnapshot =
          DecisionReplayer.applyPolicyChange(
              recordedSnapshot, event.actor().name(), profile::applyTo);
      FailoverVerdict verdict = VerdictRules.duringOutage(replayedSnapshot);
      failedOver = RuleTable.decide(replayedSnapshot).outcome() == DecisionOutcome.FAIL_OVER;
      outcomeSettled = verdict.state() == FailoverState.ACTION_REQUIRED;
      if (verdict.actsInMs() != null) {
        failoverDueAt = event.at().plusMillis(verdict.actsInMs());
      } else {
        // Standbys and other instances were still waiting under the actual policy.
        evidenceMissing |= actualState == FailoverState.WAITING;
      }
    }

    Result result() {
      if (failedOver) {
        return Result.FAILOVER;
      }
      return outcomeSettled && !evidenceMissing ? Result.NO_FAILOVER : Result.UNDETERMINED;
    }
  }
}
