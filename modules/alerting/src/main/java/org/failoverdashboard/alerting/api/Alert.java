package org.failoverdashboard.alerting.api;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.alerting.domain.AlertRules;
import org.jspecify.annotations.Nullable;

/**
 * A problem that needs an operator's attention, from when it opens until it resolves.
 *
 * @param subject a cluster name, or another subject such as {@code region eu-west-1}
 * @param kind the id of the alert rule, as listed in docs/operations/monitoring.md
 * @param summary a readable description; its figures are updated while the alert is open
 * @param cluster null if the alert is not about a single cluster
 * @param region the affected region; null if not applicable
 * @param tags the cluster's tags when the alert opened
 * @param acknowledged null until a user acknowledges the alert
 * @param resolvedAt null while the alert is open
 * @param told the channels that were notified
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
    List<DeliveryRecord> told) {

  /** Records which user acknowledged an alert, when and why. */
  public record Acknowledged(String by, Instant at, String reason) {}

  /**
   * Records that a channel was notified of an alert.
   *
   * @param notice the id of the notification, which may cover several alerts
   * @param inHand whether the acknowledgment was also sent (PagerDuty only)
   * @param over whether the resolution was also sent
   */
  public record DeliveryRecord(
      String channel,
      UUID notice,
      Instant firstAt,
      Instant lastAt,
      @JsonIgnore boolean inHand,
      boolean over) {}

  public Alert {
    tags = List.copyOf(tags);
    told = List.copyOf(told);
  }

  /** Returns a key that is unique among open alerts. */
  @JsonProperty
  public String key() {
    return subject + "/" + kind;
  }

  /** Returns the recommended action, or null if this version does not know the alert kind. */
  @JsonProperty
  public @Nullable String remedy() {
    return AlertRules.remedy(kind).orElse(null);
  }

  @JsonIgnore
  public boolean isOpen() {
    return resolvedAt == null;
  }

  /** Returns the state of this alert at a time when it was open. */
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
        told.stream()
            .filter(delivery -> !delivery.firstAt().isAfter(time))
            .map(delivery ->
                new DeliveryRecord(
                    delivery.channel(),
                    delivery.notice(),
                    delivery.firstAt(),
                    delivery.lastAt().isAfter(time) ? delivery.firstAt() : delivery.lastAt(),
                    false,
                    false))
            .toList());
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
        newDeliveries);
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
        told);
  }

  public Optional<DeliveryRecord> deliveryTo(String channel) {
    return told.stream().filter(it -> it.channel().equals(channel)).findFirst();
  }
}
