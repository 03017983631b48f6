package org.failoverdashboard.core.api;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * A setting whose value on a standby is not the primary's. The values are for display.
 *
 * @param condition the readiness check that reports it; null if the difference is harmless
 * @param effect what a promotion of the standby would cause; null if the difference is harmless
 */
public record SettingDifference(
    String name,
    String node,
    String value,
    String primaryValue,
    @JsonIgnore @Nullable Condition condition,
    @Nullable String effect) {

  @JsonProperty
  public @Nullable String check() {
    return condition == null ? null : condition.id();
  }
}
