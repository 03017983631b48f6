package org.failoverdashboard.monitoring.api.links;

/** The part of the network that is degraded. These names are stored. */
public enum FaultScope {
  REGION,
  LINK,
  NODE,
  /** The network or host of a Failover Dashboard instance. */
  INSTANCE,
  /** Several locations would explain the measurements. */
  UNKNOWN;

  /** Whether the fault is known to concern the databases, and not only their monitoring. */
  public boolean opensIncident() {
    return this != INSTANCE && this != UNKNOWN;
  }
}
