package org.failoverdashboard.history.internal.past;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.past.DecisionReplay;
import org.failoverdashboard.history.api.past.DecisionReplayService;
import org.failoverdashboard.history.api.past.ProfileComparison;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.past.DecisionReplayer;
import org.failoverdashboard.history.domain.past.ProfileReplay;
import org.failoverdashboard.regions.api.policy.Policy;

/** Replays stored decision snapshots. It deserializes one at a time to limit memory use. */
public final class JdbcDecisionReplayService implements DecisionReplayService {
  private static final int MOST = 2_000;

  private final ClusterViewReader reader;
  private final HistoryQueryLimiter permits;

  public JdbcDecisionReplayService(ClusterViewReader reader, HistoryQueryLimiter permits) {
    this.reader = reader;
    this.permits = permits;
  }

  @Override
  public DecisionReplay redecide(
      String cluster, Instant from, Instant to, UnaryOperator<Policy> changed) {
    return permits.with(() -> decided(cluster, from, to, changed));
  }

  private DecisionReplay decided(
      String cluster, Instant from, Instant to, UnaryOperator<Policy> changed) {
    try {
      List<StoredEvent> found =
          reader.considered(DomainEvent.viewStream(cluster), from, to, MOST + 1);
      Iterable<DomainEvent> events =
          () -> found.stream().limit(MOST).map(it -> it.content().toDomainEvent()).iterator();
      return DecisionReplayer.redecide(events, changed, from, to, found.size() <= MOST);
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  @Override
  public ProfileComparison compareProfiles(String cluster, Instant since) {
    return permits.with(() -> {
      try {
        List<StoredEvent> found =
            reader.latestConsidered(DomainEvent.viewStream(cluster), since, MOST + 1);
        List<StoredEvent> oldestFirst = found.subList(0, Math.min(MOST, found.size())).reversed();
        return ProfileReplay.compare(
            () -> oldestFirst.stream().map(it -> it.content().toDomainEvent()).iterator(),
            found.size() <= MOST);
      } catch (SQLException e) {
        throw new HistoryUnavailableException(e);
      }
    });
  }
}
