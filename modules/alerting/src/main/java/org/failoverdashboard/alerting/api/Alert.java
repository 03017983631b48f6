package org.failoverdashboard.alerting.api;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A problem that needs an operator's attention, from when it opens until it resolves.
 *
 * @param subject a cluster name, or another subject such as {@code region eu-west-1}
 * @param kind the id of the alert rule, as listed in docs/reference/alerts.md
 * @param summary a readable description; its figures are updated while the alert is open
 * @param cluster null if the alert is not about a single cluster
 * @param region the affected region; null if not applicable
 * @param tags the cluster's tags when the alert opened
 * @param acknowledged null until a user acknowledges the alert
 * @param resolvedAt null while the alert is open
 * @param deliveries the channels that were notified
 * @param clusters the affected clusters, as last evaluated
 * @param incident the id of the related incident, if any
 * @param outcome null while the condition holds, or if an earlier version ended the alert
 * @param remedy the recommended action, as last evaluated; null unless the condition holds
 */
public record Alert(
    UUID id,
    String subject,
    String kind,
    Severity severity,
    String summary,
    @Nullable String cluster,
    @Nullable String region,
    List<String> tags,
    Instant openedAt,
    @Nullable Acknowledged acknowledged,
    @Nullable Instant resolvedAt,
    @JsonProperty("told") List<DeliveryRecord> deliveries,
    List<AffectedCluster> clusters,
    @Nullable UUID incident,
    @Nullable AlertOutcome outcome,
    @Nullable String remedy) {

  /** Records which user acknowledged an alert, when and why. */
  public record Acknowledged(String by, Instant at, String reason) {}

  /**
   * Records that a channel was notified of an alert.
   *
   * @param notice the id of the notification, which may cover several alerts
   * @param acknowledgmentSent whether the acknowledgment was also sent (PagerDuty only)
   * @param over whether the resolution was also sent, or needs no notification
   * @param withoutWrites the result of {@link #clustersWithoutWrites} at the last notification
   */
  public record DeliveryRecord(
      String channel,
      UUID notice,
      Instant firstAt,
      Instant lastAt,
      @JsonIgnore boolean acknowledgmentSent,
      boolean over,
      @JsonIgnore List<String> withoutWrites) {}

  public Alert {
    tags = List.copyOf(tags);
    deliveries = List.copyOf(deliveries);
    clusters = List.copyOf(clusters);
    remedy = resolvedAt == null && outcome == null ? remedy : null;
  }

  /** Creates an alert without affected clusters, incident, outcome or remedy. */
  public Alert(
      UUID id,
      String subject,
      String kind,
      Severity severity,
      String summary,
      @Nullable String cluster,
      @Nullable String region,
      List<String> tags,
      Instant openedAt,
      @Nullable Acknowledged acknowledged,
      @Nullable Instant resolvedAt,
      List<DeliveryRecord> deliveries) {
    this(
        id,
        subject,
        kind,
        severity,
        summary,
        cluster,
        region,
        tags,
        openedAt,
        acknowledged,
        resolvedAt,
        deliveries,
        List.of(),
        null,
        null,
        null);
  }

  /** Returns a key that is unique among open alerts. */
  @JsonProperty
  public String key() {
    return subject + "/" + kind;
  }

  /** Returns the latest known state, with its effect on writes and data. */
  @JsonProperty
  public String description() {
    return AlertDescriber.describe(this);
  }

  @JsonIgnore
  public boolean isOpen() {
    return resolvedAt == null;
  }

  /** Whether the condition held at the last evaluation. */
  @JsonIgnore
  public boolean isCurrent() {
    return isOpen() && outcome == null;
  }

  @JsonIgnore
  public boolean hasRecovered() {
    return !isOpen() && outcome != null && outcome.recovered();
  }

  public List<String> nodes() {
    return clusters.stream().flatMap(it -> it.nodes().stream()).toList();
  }

  public List<String> clustersWithoutWrites() {
    return clusters.stream()
        .filter(it -> it.writes().isInterrupted())
        .map(AffectedCluster::name)
        .toList();
  }

  /**
   * Returns what routes and silences match: this alert, and a shared alert once for each cluster.
   */
  public Stream<Alert> perCluster() {
    return cluster != null
        ? Stream.of(this)
        : Stream.concat(
            Stream.of(this),
            clusters.stream()
                .map(it ->
                    new Alert(
                        id,
                        subject,
                        kind,
                        severity,
                        summary,
                        it.name(),
                        region,
                        it.tags(),
                        openedAt,
                        acknowledged,
                        resolvedAt,
                        deliveries)));
  }

  /** Returns a copy with the result of a later evaluation. */
  public Alert withState(
      String newSummary,
      List<AffectedCluster> newClusters,
      @Nullable UUID newIncident,
      @Nullable AlertOutcome newOutcome) {
    return new Alert(
        id,
        subject,
        kind,
        severity,
        newSummary,
        cluster,
        region,
        tags,
        openedAt,
        acknowledged,
        resolvedAt,
        deliveries,
        newClusters,
        newIncident,
        newOutcome,
        remedy);
  }

  public Alert withOutcome(AlertOutcome newOutcome) {
    return withState(summary, clusters, incident, newOutcome);
  }

  public Alert withClusters(List<AffectedCluster> newClusters) {
    return withState(summary, newClusters, incident, outcome);
  }

  public Alert withRemedy(@Nullable String newRemedy) {
    return new Alert(
        id,
        subject,
        kind,
        severity,
        summary,
        cluster,
        region,
        tags,
        openedAt,
        acknowledged,
        resolvedAt,
        deliveries,
        clusters,
        incident,
        outcome,
        newRemedy);
  }

  /** Returns this alert without the acknowledgment, notifications and end after that time. */
  public Alert asOf(Instant time) {
    return new Alert(
        id,
        subject,
        kind,
        severity,
        summary,
        cluster,
        region,
        tags,
        openedAt,
        acknowledged == null || acknowledged.at().isAfter(time) ? null : acknowledged,
        null,
        deliveries.stream()
            .filter(delivery -> !delivery.firstAt().isAfter(time))
            .map(delivery ->
                new DeliveryRecord(
                    delivery.channel(),
                    delivery.notice(),
                    delivery.firstAt(),
                    delivery.lastAt().isAfter(time) ? delivery.firstAt() : delivery.lastAt(),
                    false,
                    false,
                    List.of()))
            .toList(),
        clusters,
        incident,
        outcome,
        remedy);
  }

  /** Returns a copy with the given notification records. */
  public Alert withDeliveries(List<DeliveryRecord> newDeliveries) {
    return new Alert(
        id,
        subject,
        kind,
        severity,
        summary,
        cluster,
        region,
        tags,
        openedAt,
        acknowledged,
        resolvedAt,
        newDeliveries,
        clusters,
        incident,
        outcome,
        remedy);
  }

  /** Returns a copy that was resolved at the given time. */
  public Alert endedAt(Instant end) {
    return new Alert(
        id,
        subject,
        kind,
        severity,
        summary,
        cluster,
        region,
        tags,
        openedAt,
        acknowledged,
        end,
        deliveries,
        clusters,
        incident,
        outcome,
        remedy);
  }

  public Optional<DeliveryRecord> deliveryTo(String channel) {
    return deliveries.stream().filter(it -> it.channel().equals(channel)).findFirst();
  }
}
