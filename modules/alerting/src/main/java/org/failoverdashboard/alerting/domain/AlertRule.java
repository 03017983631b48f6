package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AffectedCluster;
import org.failoverdashboard.alerting.api.Severity;
import org.jspecify.annotations.Nullable;

/**
 * An alert rule: its condition, severity and recommended action.
 *
 * @param id a stable id that routes, silences and receivers refer to
 * @param steady how long the condition must hold before the alert opens
 * @param when describes what opens the alert
 * @param until describes what resolves the alert
 * @param remedy the impact and the recommended action
 * @param hits finds the current matches
 */
public record AlertRule(
    String id,
    Severity severity,
    Duration steady,
    String when,
    String until,
    String remedy,
    Function<AlertFacts, Stream<AlertMatch>> hits) {

  /**
   * One match of an alert rule. The fields correspond to those of {@link
   * org.failoverdashboard.alerting.api.Alert}.
   *
   * @param since when the condition began; null if unknown
   */
  public record AlertMatch(
      String subject,
      @Nullable String cluster,
      @Nullable String region,
      List<String> tags,
      String summary,
      @Nullable Instant since,
      List<AffectedCluster> clusters,
      @Nullable UUID incident) {
    /** Creates a match with an unknown start time. */
    public AlertMatch(
        String subject,
        @Nullable String cluster,
        @Nullable String region,
        List<String> tags,
        String summary) {
      this(subject, cluster, region, tags, summary, null, List.of(), null);
    }

    /** Creates a match that is not about a cluster. */
    static AlertMatch withoutCluster(String subject, @Nullable String region, String summary) {
      return new AlertMatch(subject, null, region, List.of(), summary);
    }

    AlertMatch inIncident(UUID id, @Nullable Instant startedAt) {
      return new AlertMatch(subject, cluster, region, tags, summary, startedAt, clusters, id);
    }

    AlertMatch affecting(List<AffectedCluster> affected) {
      return new AlertMatch(subject, cluster, region, tags, summary, since, affected, incident);
    }

    boolean hasLasted(Duration minDuration, Instant now) {
      return since != null && !since.plus(minDuration).isAfter(now);
    }
  }
}
