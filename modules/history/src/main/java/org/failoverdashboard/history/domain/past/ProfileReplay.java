package org.failoverdashboard.history.domain.past;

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
import org.failoverdashboard.history.api.past.ProfileComparison;
import org.failoverdashboard.history.api.past.ProfileComparison.ProfileOutcome;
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
   * @param considered one cluster's {@code cluster.considered} events, oldest first
   * @param complete false if older events were left out
   */
  public static ProfileComparison compare(Iterable<DomainEvent> considered, boolean complete) {
    List<Suspicion> suspicions = new ArrayList<>();
    Suspicion open = null;
    boolean readable = true;
    for (DomainEvent event : considered) {
      DecisionSnapshot snapshot = DecisionReplayer.snapshot(event).orElse(null);
      if (snapshot == null) {
        readable = false;
        continue;
      }
      Cluster cluster = snapshot.observations().cluster();
      if (open != null
          && (open.term != cluster.term()
              || event.at().isAfter(open.lastAt.plus(DecisionReplayer.ENDED_AFTER)))) {
        open = null;
      }
      if (snapshot.circumstances().failoverRunning() || snapshot.circumstances().order() != null) {
        continue;
      }
      if (open == null && snapshot.diagnosis().kind().primaryLost()) {
        open = new Suspicion(cluster.term());
        suspicions.add(open);
      }
      if (open != null) {
        open.add(event, snapshot);
        if (snapshot.diagnosis().kind().acceptsWrites()) {
          open = null;
        }
      }
    }
    return new ProfileComparison(
        suspicions.size(),
        complete && readable,
        Arrays.stream(TimingProfile.values()).map(it -> count(it, suspicions)).toList());
  }

  private static ProfileOutcome count(TimingProfile profile, List<Suspicion> suspicions) {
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
    private final Map<TimingProfile, Replay> replays = new EnumMap<>(TimingProfile.class);
    private Instant lastAt = Instant.EPOCH;

    Suspicion(long term) {
      this.term = term;
    }

    Replay replay(TimingProfile profile) {
      return replays.computeIfAbsent(profile, Replay::new);
    }

    void add(DomainEvent event, DecisionSnapshot snapshot) {
      lastAt = event.at();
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
    private boolean settled;

    /** The profile's wait ended at a time for which the evidence was not recorded. */
    private boolean evidenceMissing;

    private @Nullable Instant deadline;

    Replay(TimingProfile profile) {
      this.profile = profile;
    }

    void add(DomainEvent event, DecisionSnapshot recorded) {
      if (failedOver) {
        return;
      }
      evidenceMissing |= deadline != null && event.at().isAfter(deadline);
      deadline = null;
      if (recorded.diagnosis().kind().acceptsWrites()) {
        settled = true;
        return;
      }
      Policy actual = recorded.observations().cluster().policy();
      FailoverState actualState = FailoverVerdict.duringOutage(recorded).state();
      if (profile.applyTo(actual).equals(actual)) {
        // This profile was in effect, so the record itself has the answer.
        failedOver = DecisionOutcome.FAIL_OVER.name().equals(event.payload().get("outcome"));
        settled = actualState == FailoverState.ACTION_REQUIRED;
        return;
      }
      DecisionSnapshot replayed =
          DecisionReplayer.under(recorded, event.actor().name(), profile::applyTo);
      FailoverVerdict verdict = FailoverVerdict.duringOutage(replayed);
      failedOver = replayed.decide().outcome() == DecisionOutcome.FAIL_OVER;
      settled = verdict.state() == FailoverState.ACTION_REQUIRED;
      if (verdict.actsInMs() != null) {
        deadline = event.at().plusMillis(verdict.actsInMs());
      } else {
        // Standbys and other instances were still waiting under the actual policy.
        evidenceMissing |= actualState == FailoverState.WAITING;
      }
    }

    Result result() {
      if (failedOver) {
        return Result.FAILOVER;
      }
      return settled && !evidenceMissing ? Result.NO_FAILOVER : Result.UNDETERMINED;
    }
  }
}
