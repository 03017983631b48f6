package org.failoverdashboard.core.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;

/**
 * A simultaneous failure of many clusters that no region outage explains. The likely cause is a
 * network problem on the monitoring side.
 *
 * @param failing the number of failing clusters
 * @param monitored the number of monitored clusters
 * @param lasting the time since the circuit breaker tripped
 * @param picture a clause that says where they fail and why that is not a region outage
 */
public record MassFailure(
    int failing, @JsonProperty("watched") int monitored, Duration lasting, String picture) {
  /** Describes the mass failure for users. */
  public String describe() {
    return "%d of %d clusters are failing at once, %s".formatted(failing, monitored, picture);
  }
}
