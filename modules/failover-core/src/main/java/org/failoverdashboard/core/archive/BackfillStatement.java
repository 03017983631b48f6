package org.failoverdashboard.core.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.failoverdashboard.common.postgres.Sql;

/**
 * Builds the SQL with which a superuser archives a gap from the current primary. COPY runs its
 * program in the data directory and with the server's environment, as the archiver does. {@code
 * failover_act.archive_wal} in roles.sql does the same for other roles.
 *
 * <p>PostgreSQL creates empty status files and ignores their content. These statements write a word
 * into them, so the size of a .done file shows that its WAL file was archived from here.
 */
public final class BackfillStatement {
  private static final String WAL_FILES_SQL =
      """
      SELECT name FROM pg_ls_waldir()
        WHERE ({condition})
        AND name NOT IN (SELECT regexp_replace(name, '[.](ready|done)$', '') FROM pg_ls_archive_statusdir() WHERE size > 0)
        ORDER BY name\
      """;

  /** The switch wakes the archiver. */
  private static final String QUEUE_FILES_SQL =
      """
      COPY ({files})
      TO PROGRAM 'cd pg_wal/archive_status && while read f; do rm -f $f.done; echo backfill >$f.ready; done';
      SELECT pg_switch_wal()\
      """;

  /** The former primary may have archived a file already, which restore_command can prove. */
  private static final String ARCHIVE_COMMAND_SQL =
      """
      DO $$ DECLARE file text; script text := concat(
        'trap "rm -f pg_wal/xlogtemp.backfill" EXIT; ( (',
        replace(replace(coalesce(nullif(current_setting('restore_command'), ''), 'false'), '%%', chr(1)), '%p', 'pg_wal/xlogtemp.backfill'),
        chr(10), ') && cmp -s pg_wal/%f pg_wal/xlogtemp.backfill || (',
        replace(replace(current_setting('archive_command'), '%%', chr(1)), '%p', 'pg_wal/%f'),
        chr(10), ') ) && echo backfill >pg_wal/archive_status/%f.done');
      BEGIN FOR file IN {files}
      LOOP
        BEGIN
          EXECUTE format('COPY (SELECT WHERE false) TO PROGRAM %L', replace(replace(script, '%f', file), chr(1), '%'));
        EXCEPTION WHEN external_routine_exception THEN
          RAISE WARNING 'Archiving % failed. Check whether the archive already has it.', file;
        END;
      END LOOP; END $$\
      """;

  private BackfillStatement() {}

  public static String of(ArchiveGap gap) {
    return statement(gap.method(), pendingFiles(gap));
  }

  public static String forFiles(BackfillMethod method, List<String> files) {
    String condition =
        files.stream().map(Sql::literal).collect(Collectors.joining(", ", "name IN (", ")"));
    return statement(method, WAL_FILES_SQL.replace("{condition}", condition));
  }

  /** Returns the query for the gap's files that the server has, and has not archived or queued. */
  public static String pendingFiles(ArchiveGap gap) {
    List<String> conditions = new ArrayList<>();
    if (gap.start().segment() < gap.end()) {
      conditions.add(
          "length(name) = 24 AND name COLLATE \"C\" BETWEEN '%s' AND '%s'"
              .formatted(gap.fileName(gap.start().segment()), gap.fileName(gap.end() - 1)));
    }
    if (gap.start().historyPending()) {
      conditions.add("name = '" + WalFileNames.history(gap.start().timeline()) + "'");
    }
    return WAL_FILES_SQL.replace("{condition}", String.join(" OR ", conditions));
  }

  private static String statement(BackfillMethod method, String filesQuery) {
    return (method == BackfillMethod.QUEUE ? QUEUE_FILES_SQL : ARCHIVE_COMMAND_SQL)
        .replace("{files}", filesQuery);
  }
}
