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

  private static final String ONE_ROW_TAG = "SELECT 1";

  private static final Set<String> COMMANDS = Set.of("BEGIN", "COMMIT", "ROLLBACK", "SET", "DO");

  /** The columns are those that {@code NodeProbe} of the monitoring reads. */
  private static final FakePostgresResponse PROBE_RESPONSE =
      row(
          constant(BOOL, false),
          new Column(TEXT, FakePostgres::position),
          nullColumn(TEXT),
          nullColumn(TEXT),
          constant(INT4, 1),
          nullColumn(TEXT),
          nullColumn(TEXT),
          nullColumn(INT4),
          nullColumn(INT4),
          nullColumn(INT4),
          nullColumn(TEXT),
          new Column(BOOL, FakePostgres::readOnly),
          constant(TEXT, ""),
          constant(BOOL, false),
          new Column(TEXT, FakePostgres::systemIdentifier),
          constant(INT4, 180_000),
          new Column(TIMESTAMPTZ, FakePostgres::now),
          new Column(TIMESTAMPTZ, FakePostgres::startedAt),
          constant(TEXT, "on"),
          constant(BOOL, true),
          nullColumn(TIMESTAMPTZ),
          constant(BOOL, false),
          nullColumn(TEXT),
          nullColumn(TEXT),
          nullColumn(TEXT),
          nullColumn(TEXT),
          new Column(TEXT, FakePostgres::position),
          nullColumn(TIMESTAMPTZ));

  private static final FakePostgresResponse SLOTS_RESPONSE =
      new FakePostgresResponse(
          "SELECT 0",
          List.of(nullColumn(TEXT), nullColumn(BOOL), nullColumn(TEXT), nullColumn(INT4)));

  /** {@code PrivilegeQueries}: the user, whether ALTER SYSTEM is allowed, and so many rights. */
  private static final int PRIVILEGE_COUNT = 16;

  private static final FakePostgresResponse ALL_PRIVILEGES =
      new FakePostgresResponse(
          ONE_ROW_TAG,
          Stream.concat(
                  Stream.of(constant(TEXT, "postgres")),
                  Stream.generate(() -> constant(BOOL, true)).limit(1 + PRIVILEGE_COUNT))
              .toList());

  /** {@code ReadinessQueries}, without anything that stands in the way. */
  private static final FakePostgresResponse READINESS_RESPONSE =
      row(
          constant(TEXT, "SERVER"),
          constant(TEXT, "primary"),
          constant(TEXT, "180000"),
          constant(TEXT, "postgres"));

  private static final FakePostgresResponse NO_FINDINGS =
      new FakePostgresResponse(
          "SELECT 0",
          List.of(nullColumn(TEXT), nullColumn(TEXT), nullColumn(TEXT), nullColumn(TEXT)));

  private static final List<Known> KNOWN =
      List.of(
          new Known("select 'SERVER', *", READINESS_RESPONSE),
          new Known("select 'BROKEN_FILE'", NO_FINDINGS),
          new Known("select 'STREAMS_TO_NOBODY'", NO_FINDINGS),
          new Known("select quote_ident(current_user)", ALL_PRIVILEGES),
          new Known("pg_stat_get_wal_senders()", PROBE_RESPONSE),
          new Known("name = 'default_transaction_read_only' and off", row(constant(BOOL, false))),
          new Known("then 'session'", row(constant(TEXT, "session"), constant(TEXT, "session"))),
          new Known("pg_logical_emit_message(", row(new Column(TEXT, FakePostgres::write))),
          new Known("generate_series(1, 4000)", row(constant(INT4, 4_000))),
          new Known("wait_event_type", row(constant(TEXT, "Client/ClientRead"))),
          new Known(
              "pg_is_in_recovery(), current_setting('primary_slot_name')",
              row(
                  constant(BOOL, false),
                  constant(TEXT, ""),
                  new Column(TEXT, FakePostgres::position),
                  new Column(TEXT, FakePostgres::position))),
          new Known("from pg_replication_slots s where slot_type", SLOTS_RESPONSE),
          new Known("SHOW cluster_name", row(new Column(TEXT, FakePostgres::name))),
          new Known(
              "SHOW default_transaction_read_only",
              row(new Column(TEXT, server -> server.readOnly() ? "on" : "off"))));

  /** Null for a statement that a stand-in does not know. */
  static @Nullable FakePostgresResponse forStatement(String sql) {
    String keyword = sql.strip().split("\\W", 2)[0].toUpperCase(Locale.ROOT);
    if (COMMANDS.contains(keyword)) {
      return new FakePostgresResponse(keyword, List.of());
    }
    return KNOWN.stream()
        .filter(known -> sql.contains(known.mark()))
        .map(Known::answer)
        .findFirst()
        .orElse(null);
  }

  boolean hasRow() {
    return tag.equals(ONE_ROW_TAG);
  }

  private static FakePostgresResponse row(Column... columns) {
    return new FakePostgresResponse(ONE_ROW_TAG, List.of(columns));
  }

  private static Column constant(ColumnType type, Object value) {
    return new Column(type, server -> value);
  }

  private static Column nullColumn(ColumnType type) {
    return new Column(type, server -> null);
  }
}
