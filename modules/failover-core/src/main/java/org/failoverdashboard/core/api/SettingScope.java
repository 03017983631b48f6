package org.failoverdashboard.core.api;

import java.util.Set;
import java.util.regex.Pattern;

/** Whether the nodes of a cluster should agree on a PostgreSQL setting. */
public enum SettingScope {
  /** It identifies the node, locates its files, or configures its recovery. */
  NODE,
  /** Failover Dashboard changes it with ALTER SYSTEM, depending on the node's role. */
  MANAGED,
  /** It should be the same on every node. */
  CLUSTER;

  private static final Pattern NODE_PATTERN =
      Pattern.compile(
          """
          (?ix) port | listen_addresses | cluster_name | bonjour_name | unix_socket_.* | application_name
          | .*_(file|keyfile|dir|directory) | log_filename | syslog_ident | event_source | ssl_passphrase_.*
          | primary_conninfo | primary_slot_name | synchronous_standby_names | synchronized_standby_slots
          | recovery_target.* | recovery_min_apply_delay | recovery_end_command | restore_command
          | archive_cleanup_command | hot_standby | sync_replication_slots
          | default_transaction_read_only | transaction_(isolation|read_only|deferrable)
          | failover_dashboard[.].* | cnpg[.].* | timescaledb[.]last_tuned.* | cron[.]host | citus[.]local_hostname
          | pg_failover_slots[.](primary_dsn|standby_slot_names)
          """);

  private static final Set<String> MANAGED_NAMES =
      Set.of(
          "hot_standby_feedback",
          "max_slot_wal_keep_size",
          "synchronous_commit",
          "wal_keep_size",
          "wal_receiver_timeout");

  public static SettingScope of(String name) {
    if (NODE_PATTERN.matcher(name).matches()) {
      return NODE;
    }
    return MANAGED_NAMES.contains(name) ? MANAGED : CLUSTER;
  }
}
