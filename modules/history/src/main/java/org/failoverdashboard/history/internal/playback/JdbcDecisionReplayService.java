package org.failoverdashboard.history.internal.playback;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.playback.DecisionReplay;
import org.failoverdashboard.history.api.playback.DecisionReplayService;
import org.failoverdashboard.history.api.playback.ProfileComparison;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.playback.DecisionReplayer;
import org.failoverdashboard.history.domain.playback.ProfileReplay;
import org.failoverdashboard.regions.api.policy.Policy;

/** Replays stored decision snapshots. It deserializes one at a time to limit memory use. */
public final class JdbcDecisionReplayService implements DecisionReplayService {
  private static final int MAX_DECISIONS = 2_000;

  private final ClusterViewReader reader;
  private final HistoryQueryLimiter queryLimiter;

  public JdbcDecisionReplayService(ClusterViewReader reader, HistoryQueryLimiter queryLimiter) {
    this.reader = reader;
    this.queryLimiter = queryLimiter;
  }

  @Override
  public DecisionReplay redecide(
      String cluster, Instant from, Instant to, UnaryOperator<Policy> policyChange) {
    return queryLimiter.with(() -> replayDecisions(cluster, from, to, policyChange));
  }

  private DecisionReplay replayDecisions(
      String cluster, Instant from, Instant to, UnaryOperator<Policy> policyChange) {
    try {
      List<StoredEvent> found =
          reader.decisionsBetween(DomainEvent.viewStream(cluster), from, to, MAX_DECISIONS + 1);
      Iterable<DomainEvent> events =
          () ->
              found.stream()
                  .limit(MAX_DECISIONS)
                  .map(it -> it.content().toDomainEvent())
                  .iterator();
      return DecisionReplayer.redecide(
          events, policyChange, from, to, found.size() <= MAX_DECISIONS);
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  @Override
  public ProfileComparison compareProfiles(String cluster, Instant since) {
    return queryLimiter.with(() -> {
      try {
        List<StoredEvent> events =
            reader.latestDecisions(DomainEvent.viewStream(cluster), since, MAX_DECISIONS + 1);
        List<StoredEvent> oldestFirst =
            events.subList(0, Math.min(MAX_DECISIONS, events.size())).reversed();
        return ProfileReplay.compare(
            () -> oldestFirst.stream().map(it -> it.content().toDomainEvent()).iterator(),
            events.size() <= MAX_DECISIONS);
      } catch (SQLException e) {
        throw new HistoryUnavailableException(e);
      }
    });
  }
}
