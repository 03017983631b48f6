package org.failoverdashboard.group.domain;

import org.jspecify.annotations.Nullable;

/**
 * What a member's PostgreSQL does in an epoch.
 *
 * @param report only while it is detached
 * @param lsn written on the primary, replayed on a standby
 * @param error the last failure, until it has recovered; otherwise empty
 */
public record DatabaseStatus(
    long epoch, Role role, @Nullable Position report, long lsn, String error, @Nullable Fork fork) {
  /** The timeline that a promotion has started, with the last line of its history file. */
  public record Fork(long timeline, String historyLine) {}

  public enum Role {
    STARTING,
    /** Neither writes nor receives WAL. */
    DETACHED,
    REBUILDING,
    CATCHING_UP,
    STANDBY,
    /** Promoted, but refuses clients until a majority has its marker row. */
    PROMOTED,
    PRIMARY,
    /** Has no data, has failed or has given up the primary role. */
    UNAVAILABLE
  }

  public static DatabaseStatus of(long epoch, Role role) {
    return new DatabaseStatus(epoch, role, null, 0, "", null);
  }

  public boolean is(Role expected, Epoch current) {
    return epoch == current.number() && role == expected;
  }
}
