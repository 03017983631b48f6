package org.failoverdashboard.monitoring.api.simulation;

import org.jspecify.annotations.Nullable;

/**
 * An unvalidated request to simulate a fault. Omitted fields are null.
 *
 * @param fault {@code lag}, {@code outage}, {@code silence}, {@code flapping}, {@code partition} or
 *     {@code degradation}
 * @param target {@code node:CLUSTER/NODE}, {@code link:CLUSTER/NODE/NODE} or {@code region:CODE}
 * @param lagMs the lag in milliseconds, 1 to 60,000; at most 3,000 in a lab
 * @param durationS the duration in seconds, 1 to 3,600
 * @param reason the user's reason
 */
public record SimulationForm(
    @Nullable String fault,
    @Nullable String target,
    @Nullable Long lagMs,
    @Nullable Long durationS,
    @Nullable String reason) {}
