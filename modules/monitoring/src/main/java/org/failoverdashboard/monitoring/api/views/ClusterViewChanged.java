package org.failoverdashboard.monitoring.api.views;

import java.time.Instant;

/**
 * Fired synchronously as a CDI event, on a virtual thread, whenever a cluster's view differs from
 * the one before. {@code LiveHub} hands it to the browsers. Observers must return at once: hand the
 * view on, do no I/O.
 *
 * @param at when it became the cluster's view. Whoever tells or keeps the view names this moment: a
 *     state may last less long than it takes to tell one listener after the other
 * @param atNanos the same moment by the monotonic clock
 */
public record ClusterViewChanged(ClusterView view, Instant at, long atNanos) {}
