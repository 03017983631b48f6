package org.failoverdashboard.access.api;

import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An active session as shown to its user. Fields that an earlier release did not record are null.
 *
 * @param usedAt the last renewal or open WebSocket, accurate to ten minutes
 * @param endsAt the latest possible expiry
 * @param address the IP address of the last renewal
 * @param browser the browser of the last renewal
 * @param current whether the request was made with this session
 */
public record OwnSession(
    UUID id,
    @Nullable Instant begunAt,
    Instant usedAt,
    Instant endsAt,
    @Nullable String address,
    @Nullable String browser,
    boolean current) {}
