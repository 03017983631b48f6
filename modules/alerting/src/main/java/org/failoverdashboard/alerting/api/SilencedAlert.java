package org.failoverdashboard.alerting.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * States that no channel is notified of an open alert.
 *
 * @param until when notifications resume at the latest; null for maintenance without an expiry
 * @param maintenance whether node maintenance, and not a user's silence, determines that time
 */
public record SilencedAlert(@Nullable Instant until, boolean maintenance) {}
