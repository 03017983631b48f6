package org.failoverdashboard.core.archive;

/**
 * How far a primary is known to have archived its own timeline.
 *
 * @param node the primary's name
 * @param segment the number of the first segment that was not archived yet
 * @param historyPending whether the timeline's history file was not archived yet
 */
public record ArchivePosition(
    String node, String systemIdentifier, int timeline, long segment, boolean historyPending) {
  ArchivePosition advanceTo(long next, boolean historyArchived) {
    return new ArchivePosition(
        node,
        systemIdentifier,
        timeline,
        Math.max(segment, next),
        historyPending && !historyArchived);
  }
}
