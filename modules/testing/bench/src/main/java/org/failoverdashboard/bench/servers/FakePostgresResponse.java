package org.failoverdashboard.bench.servers;

import static org.failoverdashboard.bench.servers.ColumnType.BOOL;
import static org.failoverdashboard.bench.servers.ColumnType.INT4;
import static org.failoverdashboard.bench.servers.ColumnType.TEXT;
import static org.failoverdashboard.bench.servers.ColumnType.TIMESTAMPTZ;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A fake server's response to a statement, selected by a unique fragment of the SQL.
 *
 * @param tag the command tag (PostgreSQL manual, 55.7, CommandComplete)
 * @param columns empty for a command
 */
record FakePostgresResponse(String tag, List<Column> columns) {
  /** A column, and its value in the only row. */
  record Column(ColumnType type, Function<FakePostgres, @Nullable Object> value) {}

  private record Known(String mark, FakePostgresResponse answer) {}

  private static final String ONE_ROW = "SELECT 1";

  private static final Set<String> COMMANDS = Set.of("BEGIN", "COMMIT", "ROLLBACK", "SET", "DO");

  /** The columns are those that {@code NodeProbe} of the monitoring reads. */
  private static final FakePostgresResponse PROBE =
      row(
          is(BOOL, false),
          new Column(TEXT, FakePostgres::position),
          unknown(TEXT),
          unknown(TEXT),
          is(INT4, 1),
          unknown(TEXT),
          unknown(TEXT),
          unknown(INT4),
          unknown(INT4),
          unknown(INT4),
          unknown(TEXT),
          new Column(BOOL, FakePostgres::readOnly),
          is(TEXT, ""),
          is(BOOL, false),
          new Column(TEXT, FakePostgres::systemIdentifier),
          is(INT4, 180_000),
          new Column(TIMESTAMPTZ, FakePostgres::now),
          new Column(TIMESTAMPTZ, FakePostgres::startedAt),
          is(TEXT, "on"),
          is(BOOL, true),
          unknown(TIMESTAMPTZ),
          is(BOOL, false),
          unknown(TEXT),
          unknown(TEXT),
          unknown(TEXT),
          unknown(TEXT));

  private static final FakePostgresResponse SLOTS =
      new FakePostgresResponse(
          "SELECT 0", List.of(unknown(TEXT), unknown(BOOL), unknown(TEXT), unknown(INT4)));

  /** {@code PrivilegeQueries}: the user, whether ALTER SYSTEM is allowed, and so many rights. */
  private static final int RIGHTS = 16;

  private static final FakePostgresResponse ALL_RIGHTS =
      new FakePostgresResponse(
          ONE_ROW,
          Stream.concat(
                  Stream.of(is(TEXT, "postgres")),
                  Stream.generate(() -> is(BOOL, true)).limit(1 + RIGHTS))
              .toList());

  /** {@code ReadinessQueries}, without anything that stands in the way. */
  private static final FakePostgresResponse READY =
      row(is(TEXT, "SERVER"), is(TEXT, "primary"), is(TEXT, "180000"), is(TEXT, "postgres"));

  private static final FakePostgresResponse NOTHING_WRONG =
      new FakePostgresResponse(
          "SELECT 0", List.of(unknown(TEXT), unknown(TEXT), unknown(TEXT), unknown(TEXT)));

  private static final List<Known> KNOWN =
      List.of(
          new Known("select 'SERVER', *", READY),
          new Known("select 'BROKEN_FILE'", NOTHING_WRONG),
          new Known("select 'STREAMS_TO_NOBODY'", NOTHING_WRONG),
          new Known("select quote_ident(current_user)", ALL_RIGHTS),
          new Known("pg_stat_get_wal_senders()", PROBE),
          new Known("name = 'default_transaction_read_only' and off", row(is(BOOL, false))),
          new Known("then 'session'", row(is(TEXT, "session"), is(TEXT, "session"))),
          new Known("pg_logical_emit_message(", row(new Column(TEXT, FakePostgres::write))),
          new Known("generate_series(1, 4000)", row(is(INT4, 4_000))),
          new Known("wait_event_type", row(is(TEXT, "Client/ClientRead"))),
          new Known(
              "pg_is_in_recovery(), current_setting('primary_slot_name')",
              row(
                  is(BOOL, false),
                  is(TEXT, ""),
                  new Column(TEXT, FakePostgres::position),
                  new Column(TEXT, FakePostgres::position))),
          new Known("from pg_replication_slots s where slot_type", SLOTS),
          new Known("SHOW cluster_name", row(new Column(TEXT, FakePostgres::name))),
          new Known(
              "SHOW default_transaction_read_only",
              row(new Column(TEXT, server -> server.readOnly() ? "on" : "off"))));

  /** Null for a statement that a stand-in does not know. */
  static @Nullable FakePostgresResponse to(String sql) {
    String word = sql.strip().split("\\W", 2)[0].toUpperCase(Locale.ROOT);
    if (COMMANDS.contains(word)) {
      return new FakePostgresResponse(word, List.of());
    }
    return KNOWN.stream()
        .filter(known -> sql.contains(known.mark()))
        .map(Known::answer)
        .findFirst()
        .orElse(null);
  }

  boolean hasRow() {
    return tag.equals(ONE_ROW);
  }

  private static FakePostgresResponse row(Column... columns) {
    return new FakePostgresResponse(ONE_ROW, List.of(columns));
  }

  private static Column is(ColumnType type, Object value) {
    return new Column(type, server -> value);
  }

  private static Column unknown(ColumnType type) {
    return new Column(type, server -> null);
  }
}
