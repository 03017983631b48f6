package org.failoverdashboard.common.postgres;

/**
 * The startup options for every session on a monitored server. They override server, role and
 * database settings (PostgreSQL manual, 19.1.3 and 19.1.4).
 */
public final class SessionSettings {
  /**
   * Uses read committed because a standby rejects serializable transactions (predicate.c, {@code
   * GetSerializableTransactionSnapshot}). Warnings are enabled to detect a canceled replication
   * wait. The search path keeps user views from shadowing the catalog.
   */
  public static final String OPTIONS =
      "-c client_min_messages=notice -c statement_timeout=0 -c lock_timeout=0"
          + " -c standard_conforming_strings=on -c search_path=pg_catalog"
          + " -c default_transaction_isolation=read\\ committed";

  private SessionSettings() {}
}
