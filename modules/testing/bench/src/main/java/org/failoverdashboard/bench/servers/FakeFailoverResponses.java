package org.failoverdashboard.bench.servers;

import static org.failoverdashboard.bench.servers.ColumnType.BOOL;
import static org.failoverdashboard.bench.servers.ColumnType.INT4;
import static org.failoverdashboard.bench.servers.ColumnType.TEXT;
import static org.failoverdashboard.bench.servers.FakePostgresResponse.POSITION;
import static org.failoverdashboard.bench.servers.FakePostgresResponse.constant;
import static org.failoverdashboard.bench.servers.FakePostgresResponse.nullColumn;
import static org.failoverdashboard.bench.servers.FakePostgresResponse.row;
import static org.failoverdashboard.bench.servers.FakePostgresResponse.state;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.bench.servers.FakePostgresResponse.Column;
import org.failoverdashboard.bench.servers.FakePostgresResponse.Known;
import org.jspecify.annotations.Nullable;

/** A fake server's responses to the statements of a failover. */
final class FakeFailoverResponses {
  private static final Pattern SETTING = Pattern.compile("set (\\w+)(?: = '(.*)')?");
  private static final Column RECEIVED = POSITION.named("received");
  private static final Column REPLAYED = POSITION.named("replayed");
  private static final Column STARTUP_WAIT =
      constant(TEXT, "Timeout/RecoveryRetrieveRetryInterval").named("startup");

  static final List<Known> KNOWN =
      List.of(
          new Known(
              "select setting, error,",
              row(
                  state(TEXT, it -> it.setting("wal_receiver_timeout")),
                  nullColumn(TEXT),
                  constant(BOOL, false))),
          new Known(
              "source = 'command line'),",
              row(
                  state(TEXT, it -> it.setting("primary_conninfo")),
                  constant(TEXT, ""),
                  new Column(TEXT, FakePostgres::systemIdentifier),
                  constant(BOOL, false),
                  nullColumn(TEXT))),
          new Known(
              "activity.receives or",
              row(
                  state(BOOL, FakeReplication::inRecovery),
                  state(BOOL, it -> it.sender().isPresent()),
                  RECEIVED,
                  REPLAYED,
                  state(INT4, FakeReplication::timeline),
                  constant(BOOL, false),
                  constant(BOOL, true),
                  STARTUP_WAIT,
                  constant(TEXT, "0"),
                  constant(INT4, 0),
                  nullColumn(TEXT),
                  nullColumn(INT4),
                  state(INT4, FakeReplication::timeline).named("recorded_timeline"),
                  constant(BOOL, false).named("restores"),
                  new Column("started_at", ColumnType.TIMESTAMPTZ, FakePostgres::startedAt))),
          new Known(
              "when pg_promote(", row(constant(TEXT, "sent")).after(FakeReplication::promote)),
          new Known(
              "select case when promoted",
              row(
                  POSITION,
                  state(INT4, it -> it.inRecovery() ? 0 : it.timeline()),
                  constant(TEXT, "0"),
                  STARTUP_WAIT,
                  RECEIVED,
                  REPLAYED)),
          new Known(
              "as receiving offset 0",
              row(
                  state(BOOL, FakeReplication::inRecovery),
                  state(BOOL, it -> it.timeline() > 1),
                  state(BOOL, it -> it.sender().isPresent()),
                  STARTUP_WAIT,
                  RECEIVED,
                  REPLAYED)),
          new Known("pg_reload_conf()", row(constant(TEXT, "")).after(FakeReplication::reload)),
          new Known(
              "select modification from pg_ls_waldir()",
              row(
                  constant(BOOL, true),
                  new Column("modification", ColumnType.TIMESTAMPTZ, FakePostgres::now))),
          new Known("select pg_read_file('pg_wal/'", row(state(TEXT, FakeReplication::history))),
          new Known("select pg_advisory_xact_lock(", row(nullColumn(TEXT))),
          new Known("select count(pg_terminate_backend(pid))", row(constant(INT4, 0))),
          new Known("string_agg(hold,", row(constant(TEXT, "t"))));

  private FakeFailoverResponses() {}

  /** Handles ALTER SYSTEM, and the ALTER ROLE of the ownership marker. Null for anything else. */
  static @Nullable FakePostgresResponse alter(String sql) {
    Matcher matcher = SETTING.matcher(sql);
    if (!matcher.find()) {
      return null;
    }
    String name = matcher.group(1);
    String value = matcher.group(2) == null ? null : matcher.group(2).replace("''", "'");
    return new FakePostgresResponse("ALTER", List.of())
        .after(
            sql.contains("alter role")
                ? it -> it.setEverywhere(name, value)
                : it -> it.set(name, value));
  }
}
