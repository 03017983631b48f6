package org.failoverdashboard.core.readiness;

import org.jspecify.annotations.Nullable;

/**
 * The deployment settings that readiness checks depend on.
 *
 * @param rejoins whether a rejoin command is configured
 * @param rejoinsByName whether that command receives the application name to stream with
 * @param controlRegion the region of the control database; null if not configured
 */
public record DeploymentFacts(
    boolean rejoins, boolean rejoinsByName, @Nullable String controlRegion) {}
