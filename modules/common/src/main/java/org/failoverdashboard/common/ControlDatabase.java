package org.failoverdashboard.common;

/**
 * Tracks the availability of the control database in memory. Callers must not query the database
 * before {@link #migrated} is true. Periodic jobs report their results here.
 */
public interface ControlDatabase {
  enum State {
    /** Not reached since startup; retrying. */
    WAITING,
    /** Reached, but the schema migration failed; retrying. */
    FAILED,
    /** Migrated, and the last write succeeded. */
    READY,
    /** Migrated, but the last request failed. */
    UNREACHABLE
  }

  /**
   * @param reason a readable message without secrets
   */
  record Status(State state, String reason) {}

  Status status();

  /** Reports a successful write. A read is not enough, because the database may be read-only. */
  void reportAvailable();

  /** Reports that the database did not respond or rejected a write. */
  void reportUnavailable(String reason);

  /** Whether the schema migration has completed. */
  default boolean migrated() {
    return switch (status().state()) {
      case READY, UNREACHABLE -> true;
      case WAITING, FAILED -> false;
    };
  }

  /**
   * @throws ControlDatabaseException if the schema migration has not completed
   */
  default void requireMigrated() {
    if (!migrated()) {
      throw new ControlDatabaseException(status().reason());
    }
  }

  /** Fired as a CDI event, once, when the control database's tables are up to date. */
  record ControlDatabaseReady() {}

  /** Fired as a CDI event, at most once, if the control database is unreachable at startup. */
  record ControlDatabaseUnreachable() {}
}
