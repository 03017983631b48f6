package org.failoverdashboard.history.api.playback;

import java.time.Instant;
import java.util.function.UnaryOperator;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.regions.api.policy.Policy;

/** Replays recorded decisions under another policy, without side effects. */
public interface DecisionReplayService {
  /**
   * @param policyChange makes the other policy of the one that stood at a moment
   * @throws HistoryUnavailableException when the control database does not answer
   */
  DecisionReplay redecide(
      String cluster, Instant from, Instant to, UnaryOperator<Policy> policyChange);

  /**
   * Compares the timing profiles on the newest 2,000 decisions recorded since that time.
   *
   * @throws HistoryUnavailableException if the control database is unavailable
   */
  ProfileComparison compareProfiles(String cluster, Instant since);
}
