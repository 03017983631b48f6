package org.failoverdashboard.core.api;

import org.failoverdashboard.monitoring.api.observations.Diagnosis;

/** One instance's recent diagnosis of a cluster. */
public record Vote(String observer, Diagnosis.Kind diagnosis) {
  /** Whether the instance has confirmed that the primary is down. */
  public boolean saysDead() {
    return diagnosis == Diagnosis.Kind.PRIMARY_DEAD;
  }

  /** Whether the primary responds to the instance. */
  public boolean seesPrimary() {
    return diagnosis.primaryAnswers();
  }
}
