package org.failoverdashboard.alerting.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends matching alerts to a set of channels. The first matching route applies.
 *
 * @param matching null matches all alerts
 * @param channels channel names
 * @param continueMatching whether later routes are also evaluated
 * @param repeatMinutes the reminder interval for unacknowledged alerts; null means four hours
 * @param escalateMinutes how long an alert may stay unacknowledged; null disables escalation.
 * @param escalateTo the channels to notify on escalation
 */
public record AlertRoute(
    @Nullable AlertScope matching,
    List<String> channels,
    @JsonProperty("go_on") boolean continueMatching,
    @Nullable Integer repeatMinutes,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer escalateMinutes,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> escalateTo) {
  public AlertRoute {
    channels = AlertScope.withoutNulls(channels);
    escalateTo = AlertScope.withoutNulls(escalateTo);
  }

  /** Creates a route without escalation. */
  public AlertRoute(
      @Nullable AlertScope scope,
      List<String> channels,
      boolean continueMatching,
      @Nullable Integer repeatMinutes) {
    this(scope, channels, continueMatching, repeatMinutes, null, List.of());
  }

  public boolean covers(Alert alert) {
    return matching == null || matching.covers(alert);
  }
}
