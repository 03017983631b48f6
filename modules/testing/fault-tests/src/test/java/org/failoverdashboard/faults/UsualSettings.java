package org.failoverdashboard.faults;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Commonly used values of PostgreSQL settings. They come from the defaults of PostgreSQL, Debian's
 * packages, Patroni's bootstrap, Spilo, GitLab's packages and the major clouds' parameter groups,
 * and from tuning guides. A value that is listed twice is twice as likely.
 */
final class UsualSettings {
  /**
   * @param since the first version that has it
   */
  private record Row(String name, int since, List<String> values) {}

  private static final List<Row> SETTINGS =
      List.of(
          // sessions
          row("max_connections", "100", "100", "200", "500"),
          row("superuser_reserved_connections", "3", "5", "10"),
          row("statement_timeout", "0", "0", "30s", "1min", "5min"),
          row("lock_timeout", "0", "0", "3s", "10s"),
          row("idle_in_transaction_session_timeout", "0", "10s", "1min", "10min", "1d"),
          row("idle_session_timeout", "0", "0", "1min", "1h"),
          new Row("transaction_timeout", 17, List.of("0", "0", "1min", "1h")),
          row("default_transaction_isolation", "read committed", "repeatable read", "serializable"),
          row("client_connection_check_interval", "0", "10s"),
          row("tcp_keepalives_idle", "0", "60", "300", "900"),
          row("tcp_keepalives_interval", "0", "10", "75", "100"),
          row("tcp_user_timeout", "0", "30s"),
          row("authentication_timeout", "1min", "10s"),
          // what they print and how they read
          row("datestyle", "iso, mdy", "iso, dmy", "german", "sql, mdy"),
          row("intervalstyle", "postgres", "iso_8601", "sql_standard"),
          row("timezone", "UTC", "Europe/Berlin", "America/New_York", "Asia/Kolkata"),
          row("bytea_output", "hex", "escape"),
          row("extra_float_digits", "1", "0", "3"),
          row("search_path", "\"$user\", public", "public", "app, public"),
          row("standard_conforming_strings", "on", "on", "on", "off"),
          row("row_security", "on", "on", "off"),
          // memory and plans
          row("shared_buffers", "16MB", "32MB", "64MB"),
          row("work_mem", "4MB", "16MB", "64MB"),
          row("maintenance_work_mem", "64MB", "512MB"),
          row("random_page_cost", "4", "1.1"),
          row("jit", "on", "off"),
          row("max_locks_per_transaction", "64", "256"),
          row("max_prepared_transactions", "10", "100"),
          row("max_worker_processes", "8", "16"),
          // writing
          row("wal_level", "replica", "replica", "logical"),
          row("wal_log_hints", "on", "off"),
          row("wal_compression", "off", "on"),
          row("wal_buffers", "-1", "16MB"),
          row("wal_writer_delay", "200ms", "10ms", "1s"),
          row("commit_delay", "0", "0", "1000"),
          row("full_page_writes", "on", "on", "on", "off"),
          row("checkpoint_timeout", "5min", "15min", "30s"),
          row("checkpoint_completion_target", "0.9", "0.5", "0.7"),
          row("max_wal_size", "1GB", "4GB", "64MB"),
          row("min_wal_size", "80MB", "32MB", "256MB"),
          row("archive_timeout", "0", "1min", "30min", "5s"),
          row("bgwriter_delay", "200ms", "10ms"),
          row("restart_after_crash", "on", "on", "off"),
          new Row("io_method", 18, List.of("worker", "sync")),
          // sending and receiving
          row("max_wal_senders", "10", "20", "7"),
          row("max_replication_slots", "10", "20"),
          row("wal_keep_size", "0", "128MB", "1GB"),
          row("max_slot_wal_keep_size", "-1", "1GB", "10GB"),
          row("wal_sender_timeout", "1min", "30s", "5s", "0"),
          row("wal_receiver_timeout", "1min", "30s", "5s", "0"),
          row("wal_receiver_status_interval", "10s", "1s", "2s"),
          row("wal_retrieve_retry_interval", "5s", "1s"),
          row("hot_standby_feedback", "off", "on"),
          row("max_standby_streaming_delay", "30s", "5min", "-1"),
          row("max_standby_archive_delay", "30s", "5min", "-1"),
          row("recovery_prefetch", "try", "off"),
          // vacuum and statistics
          row("autovacuum_naptime", "1min", "10s", "20s"),
          row("autovacuum_max_workers", "3", "5"),
          row("autovacuum_vacuum_scale_factor", "0.2", "0.05", "0.01"),
          row("track_activities", "on", "on", "on", "off"),
          row("track_commit_timestamp", "off", "on"),
          row("track_io_timing", "off", "on"),
          row("track_functions", "none", "all"),
          row("track_activity_query_size", "1024", "4096"),
          // logs
          row("log_connections", "off", "on"),
          row("log_lock_waits", "off", "on"),
          row("log_min_duration_statement", "-1", "500ms"),
          row("log_statement", "none", "ddl"),
          row(
              "log_line_prefix",
              "%m [%p] ",
              "%m [%p] %q%u@%d ",
              "%t [%p]: [%l-1] %c %x %d %u %a "));

  private UsualSettings() {}

  private static Row row(String name, String... values) {
    return new Row(name, 0, List.of(values));
  }

  /** Returns a random subset of the settings. The others keep their defaults. */
  static Map<String, String> randomSettings(int version, RandomGenerator random) {
    double probability = random.nextDouble();
    Map<String, String> settings = new TreeMap<>();
    for (Row row : SETTINGS) {
      String value = row.values().get(random.nextInt(row.values().size()));
      if (random.nextDouble() < probability && row.since() <= version) {
        settings.put(row.name(), value);
      }
    }
    return settings;
  }
}
