package org.failoverdashboard.monitoring.api.views;

/** Why a standby lags. The names are part of the REST API and the metrics. */
public enum LagCause {
  WAL_BURST(
      "WAL burst on the primary",
      "Look for a bulk load, index build or VACUUM on the primary. Let it finish, or run it in"
          + " smaller batches."),
  NETWORK(
      "Network",
      "Check the bandwidth and packet loss between the standby and its upstream server."
          + " wal_compression reduces the WAL to send."),
  STANDBY_DISK(
      "Standby disk", "Check the latency and throughput limit of the standby's pg_wal volume."),
  SLOW_REPLAY(
      "Slow replay",
      "Replay runs in one process. Check the standby's CPU and data volume, and move queries away"
          + " from it."),
  BLOCKING_SESSION(
      "Blocking session",
      "End the session with pg_terminate_backend() on the standby, or lower"
          + " max_standby_streaming_delay."),
  REPLAY_PAUSED("Paused replay", "Run SELECT pg_wal_replay_resume() on the standby."),
  REPLAY_DELAYED(
      "Delayed replay",
      "If the delay is not intended, reset recovery_min_apply_delay on the standby."),
  UNKNOWN("Unknown", "Check the standby's PostgreSQL log and the load on both hosts.");

  private final String label;
  private final String remedy;

  LagCause(String label, String remedy) {
    this.label = label;
    this.remedy = remedy;
  }

  public String label() {
    return label;
  }

  /** Returns what an operator can do, in full sentences. */
  public String remedy() {
    return remedy;
  }
}
