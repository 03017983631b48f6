package org.failoverdashboard.access.api;

/**
 * The IP address and browser from which a session is used.
 *
 * @param browser a short name, such as {@code Firefox on Linux}
 */
public record SessionClient(String address, String browser) {}
