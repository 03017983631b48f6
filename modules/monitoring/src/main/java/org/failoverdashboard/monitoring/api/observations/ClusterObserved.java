package org.failoverdashboard.monitoring.api.observations;

/**
 * Fired synchronously as a CDI event after every observation. {@code Supervisors} wakes the
 * cluster's supervisor by it. Observers must return at once: wake somebody, do no I/O.
 */
public record ClusterObserved(ClusterObservations observations, Diagnosis diagnosis) {}
