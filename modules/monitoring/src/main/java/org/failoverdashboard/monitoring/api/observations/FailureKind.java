package org.failoverdashboard.monitoring.api.observations;

/**
 * The reason that a probe failed, derived from the socket error or SQLSTATE (PostgreSQL manual,
 * appendix A). Its {@link Meaning} says what a diagnosis may conclude.
 */
public enum FailureKind {
  /** An established connection was lost. The next connection attempt shows why. */
  CONNECTION_LOST(Meaning.UNKNOWN, "dropped the connection"),
  /** The TCP connection was refused. */
  REFUSED(Meaning.DEAD_AT_ONCE, "refuses connections"),
  /** The connection was closed or reset, and a fresh one as well. */
  RESET(Meaning.DEAD_AT_ONCE, "closes every connection"),
  /** The probe timed out. The host or the network may be down. */
  TIMED_OUT(Meaning.DEAD_AFTER_SILENCE, "is not responding"),
  /** No route to the host or network; says more about the network than about the server. */
  UNROUTABLE(Meaning.DEAD_AFTER_SILENCE, "has no network route"),
  /** SQLSTATE 57P03: starting up, or in crash recovery. */
  STARTING_UP(Meaning.ALIVE, "is starting up or in crash recovery"),
  /** SQLSTATE 57P03 with a translated message, so startup and shutdown cannot be distinguished. */
  STARTING_OR_STOPPING(Meaning.ALIVE, "is starting up or shutting down"),
  /** SQLSTATE 57P01, 57P02 or 57P03 while it stops. */
  SHUTTING_DOWN(Meaning.ALIVE, "is shutting down"),
  /** SQLSTATE 53300: all connection slots are taken. */
  TOO_MANY_CONNECTIONS(Meaning.ALIVE, "has no free connection slots"),
  /** SQLSTATE class 28: wrong password, or no entry in pg_hba.conf. */
  AUTHENTICATION(Meaning.ALIVE, "rejects the monitoring role's login"),
  /** The port is open, but this instance lacks the password. The server may be healthy. */
  NO_PASSWORD(
      Meaning.UNKNOWN, "cannot be probed because its password is unavailable on this instance"),
  /** The host name does not resolve, as happens when a container is removed. */
  UNRESOLVED(Meaning.DEAD_AFTER_SILENCE, "has a host name that does not resolve"),
  /** The service on the port is not PostgreSQL. */
  NOT_POSTGRESQL(Meaning.UNKNOWN, "does not speak the PostgreSQL protocol"),
  /** Certificate verification failed, so the server's identity is unknown. */
  UNTRUSTED(Meaning.UNKNOWN, "has no trusted TLS certificate"),
  /** Any other server error. The server is running. */
  ERROR(Meaning.ALIVE, "responds with an error"),
  /**
   * Connections are refused or reset, but no session saw the server exit. A firewall may be the
   * cause.
   */
  BLOCKED(Meaning.DEAD_AFTER_SILENCE, "refuses connections but was not seen to stop"),
  /**
   * The primary was started with an empty or older data directory. The server that had the data is
   * gone.
   */
  DATA_MISSING(Meaning.DEAD_AT_ONCE, "was started without data that the cluster holds"),
  /**
   * The primary was upgraded or restored, apparently on purpose or without being noticed in time.
   * An operator must choose between its data and the standbys'.
   */
  DATA_REPLACED(Meaning.ALIVE, "was upgraded or restored, and no longer matches its standbys");

  /** What a failure implies about whether the server is running. */
  public enum Meaning {
    ALIVE,
    DEAD_AT_ONCE,
    DEAD_AFTER_SILENCE,
    UNKNOWN
  }

  private final Meaning meaning;
  private final String description;

  FailureKind(Meaning meaning, String description) {
    this.meaning = meaning;
    this.description = description;
  }

  /** Returns a phrase to follow the node's name, such as {@code refuses connections}. */
  public String description() {
    return description;
  }

  public Meaning meaning() {
    return meaning;
  }

  /** Returns whether the server may be shutting down, and so may wait for its sessions to end. */
  public boolean mayBeShutdown() {
    return this == SHUTTING_DOWN || this == STARTING_OR_STOPPING;
  }
}
