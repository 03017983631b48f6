package org.failoverdashboard.core.archive;

import java.util.ArrayList;
import java.util.List;

/**
 * Builds the SQL with which a superuser archives a gap from the current primary. COPY runs its
 * program in the data directory and with the server's environment, as the archiver does.
 *
 * <p>PostgreSQL creates empty status files and ignores their content. These statements write a word
 * into them, so the size of a .done file shows that its WAL file was archived from here.
 */
public final class BackfillStatement {
  private static final String WAL_FILES_SQL =
      """
      SELECT name FROM pg_ls_waldir()
        WHERE {condition}
        AND name || '.done' NOT IN (SELECT name FROM pg_ls_archive_statusdir() WHERE size > 0)
        ORDER BY name\
      """;

  /** The switch wakes the archiver. */
  private static final String QUEUE_FILES_SQL =
      """
      COPY ({files})
      TO PROGRAM 'cd pg_wal/archive_status && while read f; do rm -f $f.done; echo backfill >$f.ready; done';
      SELECT pg_switch_wal()\
      """;

  private static final String ARCHIVE_COMMAND_SQL =
      """
      DO $$ DECLARE file text; command text; BEGIN
      FOR file IN {files}
      LOOP
        command := replace(current_setting('archive_command'), '%%', chr(1));
        command := replace(replace(replace(command, '%p', 'pg_wal/%f'), '%f', file), chr(1), '%');
        BEGIN
          EXECUTE format('COPY (SELECT WHERE false) TO PROGRAM %L',
            format(E'(%s\\n) && echo backfill >pg_wal/archive_status/%s.done', command, file));
        EXCEPTION WHEN external_routine_exception THEN
          RAISE WARNING 'archive_command failed for %. Check whether the archive already has it.', file;
        END;
      END LOOP; END $$\
      """;

  private BackfillStatement() {}

  public static String of(ArchiveGap gap) {
    List<String> conditions = new ArrayList<>();
    if (gap.start().segment() < gap.end()) {
      conditions.add(
          "length(name) = 24 AND name COLLATE \"C\" BETWEEN '%s' AND '%s'"
              .formatted(gap.fileName(gap.start().segment()), gap.fileName(gap.end() - 1)));
    }
    if (gap.start().historyPending()) {
      conditions.add("name = '" + WalFileNames.history(gap.start().timeline()) + "'");
    }
    return (gap.method() == BackfillMethod.QUEUE ? QUEUE_FILES_SQL : ARCHIVE_COMMAND_SQL)
        .replace("{files}", WAL_FILES_SQL)
        .replace("{condition}", "(" + String.join(" OR ", conditions) + ")");
  }
}
