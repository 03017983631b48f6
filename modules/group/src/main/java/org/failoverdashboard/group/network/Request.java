package org.failoverdashboard.group.network;

/**
 * The first message on a member's port. Only {@link #JOIN} is open to a peer that is not a member.
 */
public enum Request {
  JOIN,
  HEARTBEATS,
  VIEW,
  /** Commits a state; a follower passes it to the Raft leader. */
  PROPOSE,
  COMMIT,
  INSTALL_SECRETS,
  /** Notifies a member that a recovery has replaced its group. */
  RETIRE,
  /** A tunnel to PostgreSQL for a client. */
  DATABASE,
  /** A tunnel to PostgreSQL for a standby. */
  REPLICATION,
  REDIS
}
