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
                  POSITION,
                  POSITION,
                  state(INT4, FakeReplication::timeline),
                  constant(BOOL, false),
                  constant(BOOL, true),
                  constant(TEXT, "Timeout/RecoveryRetrieveRetryInterval"),
                  constant(TEXT, "0"),
                  constant(INT4, 0),
                  nullColumn(TEXT),
                  nullColumn(INT4))),
          new Known(
              "select pg_promote(", row(constant(BOOL, true)).after(FakeReplication::promote)),
          new Known(
              "select case when pg_is_in_recovery() then null else pg_current_wal_lsn()",
              row(
                  POSITION,
                  state(INT4, it -> it.inRecovery() ? 0 : it.timeline()),
                  state(BOOL, FakeReplication::inRecovery))),
          new Known("then 'streams'", row(constant(TEXT, "streams")).when(it -> it.timeline() > 1)),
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
