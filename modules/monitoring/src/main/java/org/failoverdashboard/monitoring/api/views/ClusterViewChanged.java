package org.failoverdashboard.monitoring.api.views;

/**
 * Fired synchronously as a CDI event, on a virtual thread, whenever a cluster's view differs from
 * the one before. {@code LiveHub} hands it to the browsers. Observers must return at once: hand the
 * view on, do no I/O.
 */
public record ClusterViewChanged(ClusterView view) {}
