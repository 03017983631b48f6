package org.failoverdashboard.alerting.api;

/** The urgency of an alert. */
public enum Severity {
  /** Needs immediate action: clients are affected, or will be at the next failure. */
  CRITICAL,
  /** Can wait until working hours. */
  WARNING
}
