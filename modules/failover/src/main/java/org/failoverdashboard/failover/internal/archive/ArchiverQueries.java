package org.failoverdashboard.failover.internal.archive;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.archive.ArchivePosition;
import org.failoverdashboard.core.archive.ArchiverState;
import org.failoverdashboard.core.archive.BackfillMethod;
import org.failoverdashboard.core.archive.WalFileNames;

/** Reads a server's {@link ArchiverState} with the privileges of pg_monitor. */
final class ArchiverQueries {
  /** CloudNativePG sets archive_command even if it has no archive. */
  private static final String SERVER_SQL =
      """
      select system_identifier::text, pg_size_bytes(current_setting('wal_segment_size')),
        case when current_setting('archive_mode') = 'off'
            or current_setting('cnpg.config_sha256', true) is not null then 'NONE'
          when current_setting('archive_library', true) <> '' then 'QUEUE'
          when command ~ '%s' then 'NONE'
          when command ~ '^\\s*$|pgbackrest' then 'QUEUE'
          else 'COMMAND' end,
        current_setting('archive_mode') = 'always', coalesce(last_archived_wal, ''),
        case when not pg_is_in_recovery() then pg_walfile_name(pg_current_wal_flush_lsn()) end,
        case when not pg_is_in_recovery() then pg_current_wal_flush_lsn()::text end
      from pg_control_system(), pg_stat_archiver, current_setting('archive_command') command
      """
          .formatted(ArchiverState.NO_OP_COMMAND_REGEX);

  /** Unlike pg_stat_archiver, the status files also cover an archiver that has never succeeded. */
  private static final String PENDING_FILES_SQL =
      """
      select left(min(name collate "C"), -length('.ready')) from pg_ls_archive_statusdir()
      where name ~ '^[0-9A-F]{8}([0-9A-F]{16}|[.]history)[.]ready$' and left(name, 8) = left(?, 8)
      group by length(name)
      """;

  private static final String OLDEST_SEGMENT_SQL =
      """
      select min(name collate "C") from pg_ls_waldir() where name ~ '^[0-9A-F]{24}$'
      group by left(name, 8)
      """;

  private static final String BACKFILLED_FILES_SQL =
      """
      select left(name, -length('.done')) from pg_ls_archive_statusdir()
      where name like '%.done' and size > 0
      """;

  private ArchiverQueries() {}

  static ArchiverState read(Connection connection, String node) throws SQLException {
    return Sql.one(connection, SERVER_SQL, row -> readState(connection, node, row));
  }

  /** The status files are read after the WAL position, so every earlier segment already has one. */
  private static ArchiverState readState(Connection connection, String node, ResultSet server)
      throws SQLException {
    String systemIdentifier = server.getString(1);
    WalFileNames names = new WalFileNames(server.getLong(2));
    String currentFile = server.getString(6);
    ArchivePosition position = null;
    if (currentFile != null) {
      int timeline = WalFileNames.timeline(currentFile);
      List<String> pendingFiles = queryFiles(connection, PENDING_FILES_SQL, currentFile);
      long segment =
          pendingFiles.stream()
              .filter(WalFileNames::isSegment)
              .mapToLong(names::segment)
              .reduce(names.segment(Lsn.parse(server.getString(7))), Math::min);
      position =
          new ArchivePosition(
              node,
              systemIdentifier,
              timeline,
              segment,
              pendingFiles.contains(WalFileNames.history(timeline)));
    }
    return new ArchiverState(
        node,
        systemIdentifier,
        names,
        BackfillMethod.valueOf(server.getString(3)),
        server.getBoolean(4),
        position,
        server.getString(5),
        queryFiles(connection, OLDEST_SEGMENT_SQL).stream()
            .collect(Collectors.toMap(WalFileNames::timeline, file -> names.segment(file))),
        Set.copyOf(queryFiles(connection, BACKFILLED_FILES_SQL)));
  }

  private static List<String> queryFiles(Connection connection, String query, Object... parameters)
      throws SQLException {
    return Sql.list(connection, query, row -> row.getString(1), parameters);
  }
}
