package org.failoverdashboard.regions.api.inventory;

/** Whether a standby may become the primary. */
public enum Promotion {
  /** May be promoted automatically. */
  ALLOWED,
  /** Is never promoted, neither automatically nor by a switchover. */
  NEVER,
  /** Stands in a region that is closed: for decisions only, no node is declared so. */
  CLOSED
}
