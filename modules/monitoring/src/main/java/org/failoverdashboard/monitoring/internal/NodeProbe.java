package org.failoverdashboard.monitoring.internal;

import static java.util.Objects.requireNonNullElse;

import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.common.postgres.RecoveryConflicts;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.ServerState.Receiver;
import org.failoverdashboard.monitoring.api.observations.ServerState.Sender;
import org.failoverdashboard.monitoring.api.observations.TimelineProof;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * Reads a server's state with one statement in one round trip. Supports PostgreSQL 13 and later.
 *
 * <p>A primary cannot re-enter recovery or change its system identifier without a restart. Both are
 * queried again only if a different postmaster responds, which can happen through a proxy.
 */
final class NodeProbe {
  /**
   * object_not_in_prerequisite_state: a standby function was called on a primary, or the reverse.
   */
  private static final String WRONG_STATE_SQLSTATE = "55000";

  /** insufficient_privilege: the role is not a member of pg_monitor. */
  private static final String NO_PRIVILEGE_SQLSTATE = "42501";

  /** lock_not_available. */
  private static final String LOCK_NOT_AVAILABLE = "55P03";

  /**
   * Sets a lock timeout because of {@code pg_subscription}, which {@code DROP SUBSCRIPTION} locks
   * for as long as its publisher is unresponsive (PostgreSQL's subscriptioncmds.c).
   */
  private static final String SETTING_SOURCES_SQL =
      "select %s, %s, set_config('lock_timeout', '50ms', false)"
          .formatted(ServerSettingsSql.READ_ONLY_SOURCE_SQL, ServerSettingsSql.COMMIT_SOURCE_SQL);

  /** How long the synchronous commit exemptions of roles and databases are cached. */
  private static final Duration EXEMPTIONS_TTL = Duration.ofSeconds(5);

  /** More than a checkpoint record and a page header within it. */
  private static final int MAX_CHECKPOINT_BYTES = 256;

  /**
   * The cached facts about the server behind a connection.
   *
   * @param files whether the role may read files; cached so that a denial is logged only once
   * @param before the previous state; null before the first probe
   * @param exemptNanos when exemptions were last queried; null if never
   */
  private record Known(boolean files, @Nullable ServerState before, @Nullable Long exemptNanos) {
    static final Known INITIAL = new Known(true, null, null);

    /** Exemptions are queried only on a primary. */
    boolean needsExemptions(long now) {
      return before != null
          && !before.inRecovery()
          && (exemptNanos == null || now - exemptNanos > EXEMPTIONS_TTL.toNanos());
    }

    String sql(boolean withExemptions, boolean superuser) {
      if (before == null) {
        return files ? ProbeStatement.FIRST_SQL : ProbeStatement.FIRST_WITHOUT_FILES_SQL;
      }
      if (!before.inRecovery()) {
        return withExemptions
            ? ProbeStatement.primarySqlWithExemptions(before.versionNumber(), superuser)
            : ProbeStatement.PRIMARY_SQL;
      }
      return files ? ProbeStatement.REPEAT_SQL : ProbeStatement.REPEAT_WITHOUT_FILES_SQL;
    }

    boolean contradicts(ServerState state) {
      return before != null && !before.startedAt().equals(state.startedAt());
    }

    Known reset() {
      return new Known(files, null, null);
    }

    Known skipExemptions(long now) {
      return new Known(files, before, now);
    }

    Known withoutFiles() {
      return new Known(false, before, exemptNanos);
    }
  }

  private final Time time;
  private final Map<Connection, Known> servers = Collections.synchronizedMap(new WeakHashMap<>());

  /** Cached per connection, because role settings apply at session start. */
  private final Map<Connection, ProbeStatement.Sources> sourcesByConnection =
      Collections.synchronizedMap(new WeakHashMap<>());

  NodeProbe(Time time) {
    this.time = time;
  }

  /** Probes the server, and retries once if it left recovery during the probe. */
  ServerState read(Connection connection) throws SQLException {
    return RecoveryConflicts.retry(connection, () -> readInAnyRole(connection));
  }

  private ServerState readInAnyRole(Connection connection) throws SQLException {
    Known known = servers.getOrDefault(connection, Known.INITIAL);
    try {
      ServerState state = readStateOnce(connection, known);
      return known.contradicts(state) ? readStateOnce(connection, known.reset()) : state;
    } catch (SQLException failure) {
      return switch (String.valueOf(failure.getSQLState())) {
        case WRONG_STATE_SQLSTATE -> readStateOnce(connection, known.reset());
        case NO_PRIVILEGE_SQLSTATE -> readStateOnce(connection, known.withoutFiles());
        case LOCK_NOT_AVAILABLE -> readStateOnce(connection, known.skipExemptions(time.nanoTime()));
        default -> throw failure;
      };
    }
  }

  /** Whether this connection has been probed before. */
  boolean hasProbed(Connection connection) {
    return servers.containsKey(connection);
  }

  private ServerState readStateOnce(Connection connection, Known known) throws SQLException {
    ProbeStatement.Sources sources = settingSources(connection);
    long startNanos = time.nanoTime();
    boolean withExemptions = known.needsExemptions(startNanos);
    String sql =
        sources.applyTo(known.sql(withExemptions, withExemptions && isSuperuser(connection)));
    try (PreparedStatement statement = connection.prepareStatement(sql);
        ResultSet row = statement.executeQuery()) {
      row.next();
      Duration roundTrip = Duration.ofNanos(time.nanoTime() - startNanos);
      ServerState state = parseState(row, isReadOnly(connection, row), known.before(), roundTrip);
      Long exemptionsReadNanos = withExemptions ? Long.valueOf(startNanos) : known.exemptNanos();
      servers.put(connection, new Known(known.files(), state, exemptionsReadNanos));
      return state;
    }
  }

  private static boolean isSuperuser(Connection connection) throws SQLException {
    return "on".equals(connection.unwrap(PGConnection.class).getParameterStatus("is_superuser"));
  }

  private ProbeStatement.Sources settingSources(Connection connection) throws SQLException {
    ProbeStatement.Sources cachedSources = sourcesByConnection.get(connection);
    if (cachedSources != null) {
      return cachedSources;
    }
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(SETTING_SOURCES_SQL)) {
      row.next();
      ProbeStatement.Sources newSources =
          new ProbeStatement.Sources(row.getString(1), row.getString(2));
      sourcesByConnection.put(connection, newSources);
      return newSources;
    }
  }

  /** Checks for exempt writers if a primary is read-only by default but not fenced. */
  private static boolean isReadOnly(Connection connection, ResultSet row) throws SQLException {
    boolean readOnlyByDefault = row.getBoolean(12);
    boolean inRecovery = row.getBoolean(1);
    if (!readOnlyByDefault || inRecovery || ManagedStandbyNames.isFence(row.getString(13))) {
      return readOnlyByDefault;
    }
    try (Statement statement = connection.createStatement();
        ResultSet writerRows =
            statement.executeQuery("select " + ServerSettingsSql.HAS_READ_WRITE_OVERRIDE)) {
      writerRows.next();
      return !writerRows.getBoolean(1);
    }
  }

  private static ServerState parseState(
      ResultSet row, boolean readOnly, @Nullable ServerState before, Duration roundTrip)
      throws SQLException {
    boolean inRecovery = row.getBoolean(1);
    Lsn replayLsn = parseLsn(row.getString(4));
    String receiveLsn = row.getString(3);
    Lsn position = inRecovery ? parseLsn(receiveLsn).max(replayLsn) : parseLsn(row.getString(2));
    return new ServerState(
        inRecovery,
        row.getInt(5),
        position,
        inRecovery ? replayLsn : position,
        parseReceiver(row),
        parseSenders(row.getArray(11)),
        readOnly,
        row.getString(13),
        row.getString(19),
        row.getBoolean(14),
        row.getBoolean(20),
        before == null ? row.getString(15) : before.systemIdentifier(),
        row.getInt(16),
        row.getObject(17, OffsetDateTime.class).toInstant(),
        row.getObject(18, OffsetDateTime.class).toInstant(),
        roundTrip,
        inRecovery || before == null ? row.getString(23) : before.receiverName(),
        inRecovery ? parseRecovery(row, replayLsn) : null,
        parseExemptions(row.getArray(26)),
        null,
        before == null || before.inRecovery() ? parseStartPosition(row) : before.startPosition());
  }

  private static ReplayProgress parseRecovery(ResultSet row, Lsn replayed) throws SQLException {
    Lsn received = row.getString(3) == null ? null : Lsn.parse(row.getString(3));
    String streamStart = row.getString("stream_start");
    String startupWait = row.getString(24);
    return ReplayProgress.of(received, replayed, startupWait, row.getString(25))
        .withLastCommitAt(Sql.instantOrNull(row, "last_commit_at"))
        .withTimelineProof(
            TimelineProof.of(
                row.getInt(5),
                row.getInt("recorded_timeline"),
                received,
                streamStart == null ? null : Lsn.parse(streamStart),
                replayed,
                startupWait));
  }

  /**
   * A server that ran recovery keeps reporting where it ended (PostgreSQL manual, "Recovery Control
   * Functions"). Any other started behind a shutdown checkpoint, which is no later than its latest
   * checkpoint.
   */
  private static @Nullable Lsn parseStartPosition(ResultSet row) throws SQLException {
    if (row.getBoolean(1)) {
      return null;
    }
    String recoveryEnd = row.getString(4);
    return recoveryEnd == null
        ? new Lsn(Lsn.parse(row.getString(27)).bytes() + MAX_CHECKPOINT_BYTES)
        : Lsn.parse(recoveryEnd);
  }

  private static @Nullable List<String> parseExemptions(@Nullable Array owners)
      throws SQLException {
    return owners == null ? null : List.of((String[]) owners.getArray());
  }

  private static @Nullable Receiver parseReceiver(ResultSet row) throws SQLException {
    String receiverStatus = row.getString(6);
    if (receiverStatus == null) {
      return row.getBoolean(22) ? Receiver.connecting() : null;
    }
    long messageAgeMs = row.getLong(10);
    Duration messageAge = row.wasNull() ? null : Duration.ofMillis(messageAgeMs);
    OffsetDateTime lastMessageAt = row.getObject(21, OffsetDateTime.class);
    return new Receiver(
        receiverStatus,
        row.getString(7),
        row.getInt(8),
        row.getInt(9),
        messageAge,
        lastMessageAt == null ? null : lastMessageAt.toInstant());
  }

  private static List<Sender> parseSenders(@Nullable Array rows) throws SQLException {
    if (rows == null) {
      return List.of();
    }
    List<Sender> senders = new ArrayList<>();
    for (@Nullable String[] row : (@Nullable String[][]) rows.getArray()) {
      senders.add(
          new Sender(
              requireNonNullElse(row[0], ""),
              requireNonNullElse(row[1], ""),
              requireNonNullElse(row[2], ""),
              parseLsn(row[3]),
              parseLsn(row[4]),
              parseLsn(row[5]),
              parseLsn(row[6]),
              row[7] == null ? null : Duration.of(Long.parseLong(row[7]), ChronoUnit.MICROS)));
    }
    return senders;
  }

  private static Lsn parseLsn(@Nullable String text) {
    return text == null ? Lsn.ZERO : Lsn.parse(text);
  }
}
