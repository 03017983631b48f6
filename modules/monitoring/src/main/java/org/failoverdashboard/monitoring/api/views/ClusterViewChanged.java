package org.failoverdashboard.monitoring.api.views;

import java.time.Instant;

/**
 * A CDI event that signals a changed cluster view, for example to push it to browsers. It is fired
 * synchronously on a virtual thread, so listeners must not block or do I/O.
 *
 * @param at when the view became current. Listeners must use this time, because a state can end
 *     before all of them are notified
 * @param atNanos the same time on the monotonic clock
 */
public record ClusterViewChanged(ClusterView view, Instant at, long atNanos) {}
