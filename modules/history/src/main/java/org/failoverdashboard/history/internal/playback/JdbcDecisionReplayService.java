package org.failoverdashboard.history.internal.playback;

import jakarta.inject.Inject;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.playback.DecisionReplay;
import org.failoverdashboard.history.api.playback.DecisionReplayService;
import org.failoverdashboard.history.api.playback.ProfileComparison;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.playback.DecisionReplayer;
import org.failoverdashboard.history.domain.playback.ProfileReplay;
import org.failoverdashboard.regions.api.policy.Policy;

/** Replays stored decision snapshots. It deserializes one at a time to limit memory use. */
@SingletonBean
public final class JdbcDecisionReplayService implements DecisionReplayService {
  private static final int MAX_DECISIONS = 2_000;

  private final ClusterViewReader reader;
  private final HistoryQueryLimiter queryLimiter;

  @Inject
  public JdbcDecisionReplayService(ClusterViewReader reader, HistoryQueryLimiter queryLimiter) {
    this.reader = reader;
    this.queryLimiter = queryLimiter;
  }

  @Override
  public DecisionReplay redecide(
      String cluster, Instant from, Instant to, UnaryOperator<Policy> policyChange) {
    return queryLimiter.with(() -> {
      List<StoredEvent> events =
          reader.decisionsBetween(DomainEvent.viewStream(cluster), from, to, MAX_DECISIONS + 1);
      return DecisionReplayer.redecide(
          deserializeLazily(limitDecisions(events)),
          policyChange,
          from,
          to,
          events.size() <= MAX_DECISIONS);
    });
  }

  @Override
  public ProfileComparison compareProfiles(String cluster, Instant since) {
    return queryLimiter.with(() -> {
      List<StoredEvent> events =
          reader.latestDecisions(DomainEvent.viewStream(cluster), since, MAX_DECISIONS + 1);
      return ProfileReplay.compare(
          deserializeLazily(limitDecisions(events).reversed()), events.size() <= MAX_DECISIONS);
    });
  }

  private static List<StoredEvent> limitDecisions(List<StoredEvent> events) {
    return events.subList(0, Math.min(MAX_DECISIONS, events.size()));
  }

  private static Iterable<DomainEvent> deserializeLazily(List<StoredEvent> events) {
    return () -> events.stream().map(event -> event.content().toDomainEvent()).iterator();
  }
}
