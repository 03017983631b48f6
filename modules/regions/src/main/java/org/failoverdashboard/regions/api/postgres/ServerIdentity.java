package org.failoverdashboard.regions.api.postgres;

import java.time.Instant;

/**
 * Identifies a running server under any of its addresses.
 *
 * @param systemIdentifier the same on all servers of a cluster
 * @param startedAt the postmaster's start time, which has microsecond resolution
 */
public record ServerIdentity(String systemIdentifier, Instant startedAt) {}
