package org.failoverdashboard.failover.domain;

import org.failoverdashboard.regions.api.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * A physical replication slot of a server (PostgreSQL manual, 26.2.6): it keeps WAL for one
 * standby, whether or not that one still exists.
 *
 * @param active somebody streams by it now
 * @param restart WAL from here on is kept; null when the slot keeps none yet
 * @param retained how much WAL that is, in bytes; 0 when the slot keeps none
 * @param lost it was invalidated, and keeps nothing any more: from version 18 on nobody can stream
 *     by it (walsender.c, {@code StartReplication}), before that somebody may
 * @param holdsRows it has an {@code xmin}: rows that were deleted since are kept for its standby
 */
public record Slot(
    String name,
    boolean active,
    @Nullable Lsn restart,
    long retained,
    boolean lost,
    boolean holdsRows) {}
