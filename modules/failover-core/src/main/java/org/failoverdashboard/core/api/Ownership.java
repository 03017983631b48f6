package org.failoverdashboard.core.api;

/** Who manages a cluster. Its servers may be changed only if it is {@link #OURS}. */
public enum Ownership {
  /** The servers were inspected, and no other installation or tool manages them. */
  OURS,
  /** The cluster is monitored only. */
  FOREIGN,
  /** No server has been inspected yet. */
  UNKNOWN
}
