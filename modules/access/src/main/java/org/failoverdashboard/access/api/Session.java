package org.failoverdashboard.access.api;

import java.time.Instant;
import java.util.UUID;

/**
 * A user's browser session, from sign-in to expiry.
 *
 * @param stamp the user's credential version at sign-in; the session ends when that changes
 * @param ends the latest possible expiry
 */
public record Session(UUID id, String user, long stamp, Instant ends) {}
