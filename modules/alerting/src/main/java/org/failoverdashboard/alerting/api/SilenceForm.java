package org.failoverdashboard.alerting.api;

import org.jspecify.annotations.Nullable;

/**
 * A request to silence alerts.
 *
 * @param matching null matches all alerts
 * @param minutes required
 * @param reason required
 */
public record SilenceForm(
    @Nullable AlertScope matching, @Nullable Integer minutes, @Nullable String reason) {}
