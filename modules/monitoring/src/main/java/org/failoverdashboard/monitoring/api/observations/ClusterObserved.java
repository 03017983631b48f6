package org.failoverdashboard.monitoring.api.observations;

/**
 * A CDI event that carries a cluster's observations and diagnosis after every probe. It wakes the
 * cluster's supervisor. It is fired synchronously, so listeners must not block or do I/O.
 */
public record ClusterObserved(ClusterObservations observations, Diagnosis diagnosis) {}
