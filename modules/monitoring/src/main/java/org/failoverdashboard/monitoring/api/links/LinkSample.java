package org.failoverdashboard.monitoring.api.links;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The worst measurement of a link during a period that begins at the given time. */
public record LinkSample(
    Instant at,
    LinkState state,
    @Nullable Double roundTripMs,
    @Nullable Double p95Ms,
    double badShare) {}
