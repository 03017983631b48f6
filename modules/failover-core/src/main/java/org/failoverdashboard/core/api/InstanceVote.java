package org.failoverdashboard.core.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;

/** One instance's recent diagnosis of a cluster. */
public record InstanceVote(@JsonProperty("observer") String instance, Diagnosis.Kind diagnosis) {
  /** Whether the instance has confirmed that the primary is down. */
  public boolean confirmsFailure() {
    return diagnosis == Diagnosis.Kind.PRIMARY_DEAD;
  }

  /** Whether the primary responds to the instance. */
  public boolean reachesPrimary() {
    return diagnosis.primaryResponds();
  }
}
