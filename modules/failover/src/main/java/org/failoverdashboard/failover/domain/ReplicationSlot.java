package org.failoverdashboard.failover.domain;

import org.failoverdashboard.common.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * A physical replication slot (PostgreSQL manual, 26.2.6).
 *
 * @param active whether a standby is using it
 * @param restart its {@code restart_lsn}; null if it reserves no WAL
 * @param retained the retained WAL in bytes
 * @param lost whether it was invalidated; from version 18 it is then unusable (walsender.c, {@code
 *     StartReplication})
 * @param holdsRows whether it has an {@code xmin}, which holds back VACUUM
 */
public record ReplicationSlot(
    String name,
    boolean active,
    @Nullable Lsn restart,
    long retained,
    boolean lost,
    boolean holdsRows) {}
