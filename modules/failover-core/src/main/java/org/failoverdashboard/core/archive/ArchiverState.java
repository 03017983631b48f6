package org.failoverdashboard.core.archive;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one server reports about its WAL files and their archiving.
 *
 * @param position null on a standby
 * @param archivesAsStandby whether archive_mode is {@code always}
 * @param lastArchived the file that it archived last; empty if there is none
 * @param oldestSegments the oldest segment in pg_wal, by timeline
 * @param backfilled the files that a {@link BackfillStatement} has archived
 */
public record ArchiverState(
    String node,
    String systemIdentifier,
    WalFileNames names,
    BackfillMethod method,
    boolean archivesAsStandby,
    @Nullable ArchivePosition position,
    String lastArchived,
    Map<Integer, Long> oldestSegments,
    Set<String> backfilled) {
  /** Matches an archive_command that succeeds without archiving anything. */
  public static final String NO_OP_COMMAND_REGEX =
      "^\\s*((/usr)?(/bin/)?true|:|cd [.]|exit 0)\\s*(#.*)?$";

  boolean isArchiving() {
    return method != BackfillMethod.NONE;
  }
}
