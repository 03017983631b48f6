package org.failoverdashboard.regions.api.postgres;

/**
 * What every session of this program on a server asks for when it signs in. That goes before all
 * that its server, role and database say (PostgreSQL manual, 19.1.3 and 19.1.4).
 */
public final class SessionSettings {
  /**
   * A standby answers nothing at all where transactions are serializable by default (predicate.c,
   * {@code GetSerializableTransactionSnapshot}). Warnings come through, by which a wait that was
   * ended is known. And no view of somebody else's, made to hide or to lend what the catalog shows,
   * is taken for the catalog's own.
   */
  public static final String OPTIONS =
      "-c client_min_messages=notice -c statement_timeout=0 -c lock_timeout=0"
          + " -c standard_conforming_strings=on -c search_path=pg_catalog"
          + " -c default_transaction_isolation=read\\ committed";

  private SessionSettings() {}
}
