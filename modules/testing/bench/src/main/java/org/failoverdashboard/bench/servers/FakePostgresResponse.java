package org.failoverdashboard.bench.servers;

import static org.failoverdashboard.bench.servers.ColumnType.BOOL;
import static org.failoverdashboard.bench.servers.ColumnType.INT4;
import static org.failoverdashboard.bench.servers.ColumnType.TEXT;
import static org.failoverdashboard.bench.servers.ColumnType.TIMESTAMPTZ;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A fake server's response to a statement, selected by a unique fragment of the SQL.
 *
 * @param tag the command tag (PostgreSQL manual, 55.7, CommandComplete)
 * @param columns empty for a command
 * @param effect applied before the rows are read
 * @param completes polled until the response may be sent
 */
record FakePostgresResponse(
    String tag,
    List<Column> columns,
    List<List<Column>> rows,
    Consumer<FakeReplication> effect,
    Predicate<FakeReplication> completes) {
  /** A column, and its value in a row. */
  record Column(String name, ColumnType type, Function<FakePostgres, @Nullable Object> value) {
    Column(ColumnType type, Function<FakePostgres, @Nullable Object> value) {
      this("?column?", type, value);
    }

    Column named(String newName) {
      return new Column(newName, type, value);
    }
  }

  FakePostgresResponse(String tag, List<Column> columns) {
    this(tag, columns, tag.equals(ONE_ROW_TAG) ? List.of(columns) : List.of(), _ -> {}, _ -> true);
  }

  FakePostgresResponse after(Consumer<FakeReplication> change) {
    return new FakePostgresResponse(tag, columns, rows, change, completes);
  }

  FakePostgresResponse when(Predicate<FakeReplication> condition) {
    return new FakePostgresResponse(tag, columns, rows, effect, condition);
  }

  private FakePostgresResponse andRow(Column... second) {
    return new FakePostgresResponse(
        "SELECT 2", columns, List.of(columns, List.of(second)), effect, completes);
  }

  record Known(String mark, FakePostgresResponse answer) {}

  private static final String ONE_ROW_TAG = "SELECT 1";

  private static final Set<String> COMMANDS = Set.of("BEGIN", "COMMIT", "ROLLBACK", "SET", "DO");

  static final Column POSITION = new Column(TEXT, FakePostgres::position);
  private static final Column STANDBY_POSITION =
      state(TEXT, it -> it.inRecovery() ? it.position() : null);

  /** The columns are those that {@code NodeProbe} of the monitoring reads. */
  private static final FakePostgresResponse PROBE_RESPONSE =
      row(
          state(BOOL, FakeReplication::inRecovery),
          POSITION,
          STANDBY_POSITION,
          STANDBY_POSITION,
          state(INT4, FakeReplication::timeline),
          sender(TEXT, _ -> "streaming"),
          sender(TEXT, it -> it.address().host()),
          sender(INT4, it -> it.address().port()),
          sender(INT4, FakeReplication::timeline),
          new Column(INT4, FakePostgresResponse::lastMessageAgeMillis),
          state(ColumnType.NAME_ARRAY, FakePostgresResponse::senders),
          new Column(BOOL, FakePostgres::readOnly),
          state(TEXT, FakeReplication::synchronousStandbyNames),
          constant(BOOL, false),
          new Column(TEXT, FakePostgres::systemIdentifier),
          constant(INT4, 180_000),
          new Column(TIMESTAMPTZ, FakePostgres::now),
          new Column(TIMESTAMPTZ, FakePostgres::startedAt),
          constant(TEXT, "on"),
          state(BOOL, it -> !it.inRecovery() || !"".equals(it.setting("primary_conninfo"))),
          sender(TIMESTAMPTZ, FakeReplication::lastMessageAt),
          constant(BOOL, false),
          state(TEXT, it -> it.name().isEmpty() ? null : it.name()),
          nullColumn(TEXT),
          constant(TEXT, "0"),
          constant(ColumnType.NAME_ARRAY, "{}"),
          POSITION,
          nullColumn(TIMESTAMPTZ).named("last_commit_at"),
          state(INT4, FakeReplication::timeline).named("recorded_timeline"),
          nullColumn(TEXT).named("stream_start"));

  private static final FakePostgresResponse SLOTS_RESPONSE =
      new FakePostgresResponse(
          "SELECT 0",
          List.of(nullColumn(TEXT), nullColumn(BOOL), nullColumn(TEXT), nullColumn(INT4)));

  /**
   * The response to {@code PrivilegeQueries} has the user, whether ALTER SYSTEM is allowed, and at
   * most this many privileges.
   */
  private static final int PRIVILEGE_COUNT = 32;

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
              state(TEXT, it -> it.inRecovery() ? "standby" : "primary"),
              constant(TEXT, "180000"),
              constant(TEXT, "postgres"))
          .andRow(
              constant(TEXT, "HOLD"),
              state(TEXT, it -> Objects.toString(it.setting("application_name"), "")),
              constant(TEXT, ""),
              constant(TEXT, ""));

  private static final FakePostgresResponse NO_FINDINGS =
      new FakePostgresResponse(
          "SELECT 0",
          List.of(nullColumn(TEXT), nullColumn(TEXT), nullColumn(TEXT), nullColumn(TEXT)));

  private static final List<Known> KNOWN =
      List.of(
          new Known("select 'SERVER', *", READINESS_RESPONSE),
          new Known("select 'BROKEN_FILE'", NO_FINDINGS),
          new Known("as dependent_kind", NO_FINDINGS),
          new Known("as entry_type", NO_FINDINGS),
          new Known("as limited_slots", NO_FINDINGS),
          new Known(
              "proname = 'unlogged_databases'", row(constant(BOOL, true), constant(BOOL, false))),
          new Known("select datname, case when has_database_privilege", NO_FINDINGS),
          new Known("select 'NO_REPLICATION_ENTRY'", NO_FINDINGS),
          new Known("select quote_ident(current_user)", ALL_PRIVILEGES),
          new Known("pg_stat_get_wal_senders()", PROBE_RESPONSE),
          new Known("name = 'default_transaction_read_only' and off", row(constant(BOOL, false))),
          new Known("then 'session'", row(constant(TEXT, "session"), constant(TEXT, "session"))),
          new Known(
              "pg_logical_emit_message(",
              row(POSITION).after(FakeReplication::write).when(FakeReplication::tryCommit)),
          new Known("generate_series(1, 4000)", row(constant(INT4, 4_000))),
          new Known(
              "select coalesce(wait_event_type || '/' || wait_event, 'CPU')",
              row(constant(TEXT, "Client/ClientRead"))),
          new Known(
              "pg_is_in_recovery(), current_setting('primary_slot_name')",
              row(
                  state(BOOL, FakeReplication::inRecovery),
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
    if (keyword.equals("ALTER")) {
      return FakeFailoverResponses.alter(sql);
    }
    return Stream.concat(KNOWN.stream(), FakeFailoverResponses.KNOWN.stream())
        .filter(known -> sql.contains(known.mark()))
        .map(Known::answer)
        .findFirst()
        .orElse(null);
  }

  private static @Nullable Integer lastMessageAgeMillis(FakePostgres server) {
    return server
        .replication()
        .sender()
        .map(it -> (int) Duration.between(it.lastMessageAt(), server.now()).toMillis())
        .orElse(null);
  }

  private static @Nullable String senders(FakeReplication server) {
    List<FakeReplication> receivers = server.receivers();
    return receivers.isEmpty()
        ? null
        : receivers.stream()
            .map(it ->
                "{" + it.name() + ",streaming,quorum," + (it.position() + ",").repeat(4) + "NULL}")
            .collect(Collectors.joining(",", "{", "}"));
  }

  static Column state(ColumnType type, Function<FakeReplication, @Nullable Object> value) {
    return new Column(type, server -> value.apply(server.replication()));
  }

  private static Column sender(ColumnType type, Function<FakeReplication, Object> value) {
    return state(type, it -> it.sender().map(value).orElse(null));
  }

  static FakePostgresResponse row(Column... columns) {
    return new FakePostgresResponse(ONE_ROW_TAG, List.of(columns));
  }

  static Column constant(ColumnType type, Object value) {
    return new Column(type, server -> value);
  }

  static Column nullColumn(ColumnType type) {
    return new Column(type, server -> null);
  }
}
