package org.failoverdashboard.regions.api.inventory;

/** Whether a standby may become the primary. */
public enum Promotion {
  /** May be promoted automatically. */
  ALLOWED,
  /** Is never promoted, neither automatically nor by a switchover. */
  NEVER,
  /** The node's region is closed. Used only in decisions and never stored. */
  CLOSED
}
