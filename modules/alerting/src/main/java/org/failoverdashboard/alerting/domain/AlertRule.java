package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AffectedCluster;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.core.api.OperationBlocker.SuggestedAction;
import org.jspecify.annotations.Nullable;

/**
 * The one definition of an alert kind. Only the initializers of this package change it. The alerts
 * of readiness findings are derived from their conditions, in {@link FindingAlerts}.
 */
public final class AlertRule {
  static final Duration NO_DELAY = Duration.ZERO;
  static final Duration ONE_MINUTE = Duration.ofMinutes(1);
  static final Duration FIVE_MINUTES = Duration.ofMinutes(5);

  /** Stands for a kind that a newer version has stored. */
  static final AlertRule UNKNOWN = warning("", Duration.ofDays(1));

  private final String id;
  private final Severity severity;
  private final Duration steady;
  private final List<Cause> causes = new ArrayList<>();
  private Function<AlertFacts, Stream<AlertMatch>> hits = _ -> Stream.empty();
  private BiFunction<AlertRecovery, Alert, RecoveryVerdict> recovery =
      (_, _) -> AlertRecovery.UNKNOWN_KIND;
  private String when = "";
  private String until = "";
  private String remedy = "";
  private @Nullable Advice advice;
  private Set<Trait> traits = Set.of();
  private int rank = Integer.MAX_VALUE;

  public enum Trait {
    /** Sent without the grouping delay, because clients cannot write. */
    URGENT,
    /** Results from a primary failure, and is acknowledged with its incident. */
    PART_OF_INCIDENT,
    /** Sent from memory to all channels, because it cannot be stored. */
    UNSTORED
  }

  /**
   * An alert that explains this one. A channel that receives the cause does not receive its
   * symptoms.
   *
   * @param limit how long a symptom may last before it is sent anyway; null for no limit
   */
  record Cause(AlertRule rule, @Nullable Duration limit) {}

  private AlertRule(String id, Severity severity, Duration steady) {
    this.id = id;
    this.severity = severity;
    this.steady = steady;
  }

  /**
   * @param id the published ID that routes, silences and receivers refer to
   * @param steady how long the condition must hold before the alert opens
   */
  static AlertRule warning(String id, Duration steady) {
    return new AlertRule(id, Severity.WARNING, steady);
  }

  static AlertRule critical(String id, Duration steady) {
    return new AlertRule(id, Severity.CRITICAL, steady);
  }

  AlertRule detect(Function<AlertFacts, Stream<AlertMatch>> matches) {
    hits = matches;
    return this;
  }

  AlertRule inClusters(BiFunction<AlertFacts, ClusterAlertFacts, Optional<AlertMatch>> matcher) {
    return detect(all -> all.clusters().stream().flatMap(it -> matcher.apply(all, it).stream()));
  }

  AlertRule inClusters(Function<ClusterAlertFacts, Optional<AlertMatch>> matcher) {
    return inClusters((_, cluster) -> matcher.apply(cluster));
  }

  /** The function returns the summary, or null while the condition does not hold. */
  AlertRule inFleet(Function<AlertFacts, @Nullable String> summary) {
    return detect(facts ->
        Stream.ofNullable(summary.apply(facts))
            .map(it -> AlertMatch.withoutCluster("fleet", null, it)));
  }

  /** Sets what opens and ends the alert, for the manual, and what to do in any state. */
  AlertRule texts(String when, String until, String remedy) {
    this.when = when;
    this.until = until;
    this.remedy = remedy;
    return this;
  }

  /** Adds a sentence to the remedy while the cluster would accept this operation. */
  AlertRule advises(SuggestedAction operation, String sentence) {
    advice = new Advice(operation, sentence);
    return this;
  }

  /** Sets what happens once the condition is no longer observed. */
  AlertRule ends(BiFunction<AlertRecovery, Alert, RecoveryVerdict> verdict) {
    recovery = verdict;
    return this;
  }

  /** Ends with the condition, without further evidence. */
  AlertRule ends(RecoveryVerdict verdict) {
    return ends(
        (facts, alert) -> alert.cluster() == null ? verdict : facts.cluster(alert, _ -> verdict));
  }

  /** Needs evidence from the alert's cluster. An outage hides most problems, and ends none. */
  AlertRule recovers(Function<ClusterRecovery, RecoveryVerdict> evidence) {
    return ends((facts, alert) -> facts.cluster(alert, it -> it.withoutOutage(evidence)));
  }

  AlertRule coveredBy(AlertRule cause, @Nullable Duration limit) {
    causes.add(new Cause(cause, limit));
    return this;
  }

  AlertRule coveredBy(AlertRule... all) {
    Stream.of(all).forEach(cause -> coveredBy(cause, null));
    return this;
  }

  AlertRule traits(Trait... all) {
    traits = Set.of(all);
    return this;
  }

  /** Orders the kinds of equal severity in a notification, lowest first. Others follow. */
  AlertRule rank(int position) {
    rank = position;
    return this;
  }

  public String id() {
    return id;
  }

  public Severity severity() {
    return severity;
  }

  public Duration steady() {
    return steady;
  }

  public String when() {
    return when;
  }

  String until() {
    return until;
  }

  /** Returns the remedy for a cluster that accepts every operation. */
  public String remedy() {
    return remedy(null);
  }

  String remedy(@Nullable ClusterAlertFacts cluster) {
    return advice == null ? remedy : (remedy + " " + advice.given(cluster)).strip();
  }

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }

  int rank() {
    return rank;
  }

  List<Cause> causes() {
    return causes;
  }

  Stream<AlertMatch> matches(AlertFacts facts) {
    return hits.apply(facts);
  }

  RecoveryVerdict assess(AlertRecovery facts, Alert alert) {
    return recovery.apply(facts, alert);
  }

  /**
   * One match of an alert rule. The fields correspond to those of {@link
   * org.failoverdashboard.alerting.api.Alert}.
   *
   * @param since when the condition began; null if unknown
   * @param remedy null for that of the rule
   */
  public record AlertMatch(
      String subject,
      @Nullable String cluster,
      @Nullable String region,
      List<String> tags,
      String summary,
      @Nullable Instant since,
      List<AffectedCluster> clusters,
      @Nullable UUID incident,
      @Nullable String remedy) {
    /** Creates a match with an unknown start time. */
    public AlertMatch(
        String subject,
        @Nullable String cluster,
        @Nullable String region,
        List<String> tags,
        String summary) {
      this(subject, cluster, region, tags, summary, null, List.of(), null, null);
    }

    /** Creates a match that is not about a cluster. */
    static AlertMatch withoutCluster(String subject, @Nullable String region, String summary) {
      return new AlertMatch(subject, null, region, List.of(), summary);
    }

    AlertMatch inIncident(UUID id, @Nullable Instant startedAt) {
      return new AlertMatch(
          subject, cluster, region, tags, summary, startedAt, clusters, id, remedy);
    }

    AlertMatch affecting(List<AffectedCluster> affected) {
      return new AlertMatch(
          subject, cluster, region, tags, summary, since, affected, incident, remedy);
    }

    AlertMatch advising(String text) {
      return new AlertMatch(
          subject, cluster, region, tags, summary, since, clusters, incident, text);
    }

    AlertMatch about(String name) {
      return new AlertMatch(
          name, cluster, region, tags, summary, since, clusters, incident, remedy);
    }

    boolean hasLasted(Duration minDuration, Instant now) {
      return since != null && !since.plus(minDuration).isAfter(now);
    }
  }
}
