package org.failoverdashboard.core.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.failoverdashboard.monitoring.api.observations.TimelineHistory;
import org.jspecify.annotations.Nullable;

/**
 * Finds and closes gaps in a cluster's WAL archive, from one sample of its servers.
 *
 * <p>With archive_mode=on, a promoted standby archives only its own timeline (PostgreSQL manual,
 * "Continuous Archiving in Standby"). That timeline's first segment repeats the start of the
 * segment with the fork, so a gap ends before that segment, and its .partial file is not needed.
 *
 * @param history the primary's timeline history; null if unknown
 * @param others former primaries that respond
 */
public record ArchiveGapRules(
    ArchiverState primary,
    @Nullable TimelineHistory history,
    List<ArchiverState> others,
    @Nullable ArchiveConfirmation confirmation) {
  /**
   * The state to store, and what has changed.
   *
   * @param position null if the primary does not archive
   */
  public record Result(
      @Nullable ArchivePosition position,
      List<ArchiveGap> open,
      List<ArchiveGap> found,
      List<ArchiveGap> closed) {}

  public Result apply(@Nullable ArchivePosition previous, List<ArchiveGap> knownGaps) {
    ArchivePosition current = primary.position();
    if (current == null) {
      return new Result(previous, knownGaps, List.of(), List.of());
    }
    List<ArchiveGap> newGaps =
        previous == null ? List.of() : remainingGaps(gapsBetween(previous, current));
    return new Result(
        primary.isArchiving() ? current : null,
        Stream.concat(remainingGaps(knownGaps).stream(), newGaps.stream()).toList(),
        newGaps,
        knownGaps.stream().filter(gap -> narrowGap(gap).isEmpty()).toList());
  }

  /**
   * Returns what the primary should archive now. A former primary that still archives gets one
   * sample interval first, because a file that is already in the archive can block its archiver.
   */
  public List<ArchiveGap> toBackfill(Result result) {
    boolean formerPrimaryArchives =
        others.stream().anyMatch(server -> server.isArchiving() && server.position() != null);
    return result.open().stream()
        .filter(gap -> !(formerPrimaryArchives && result.found().contains(gap)))
        .flatMap(gap -> gap.repairable().stream())
        .toList();
  }

  /**
   * Returns the first segment of the primary's timeline, unless it is known to be archived. Until
   * the archive has it, a restore follows whatever a former primary has archived past the fork.
   */
  public Optional<String> unarchivedFirstSegment(@Nullable ArchivePosition previous) {
    ArchivePosition current = primary.position();
    if (current == null || !primary.isArchiving()) {
      return Optional.empty();
    }
    int parent = previous == null ? current.timeline() : previous.timeline();
    return forkSegments(parent, current.timeline()).values().stream()
        .reduce((_, last) -> last)
        .filter(segment -> segment >= current.segment())
        .map(segment -> primary.names().name(current.timeline(), segment));
  }

  private List<ArchiveGap> remainingGaps(List<ArchiveGap> gaps) {
    return gaps.stream().map(this::narrowGap).filter(gap -> !gap.isEmpty()).toList();
  }

  /** A timeline that began and ended between two samples counts as not archived at all. */
  private List<ArchiveGap> gapsBetween(ArchivePosition previous, ArchivePosition current) {
    if (!previous.systemIdentifier().equals(current.systemIdentifier())
        || previous.timeline() >= current.timeline()
        || (primary.isArchiving() && primary.archivesAsStandby())) {
      return List.of();
    }
    List<ArchiveGap> gaps = new ArrayList<>();
    long firstSegment = previous.segment();
    for (Map.Entry<Integer, Long> fork :
        forkSegments(previous.timeline(), current.timeline()).entrySet()) {
      int timeline = fork.getKey();
      if (timeline >= previous.timeline()) {
        ArchivePosition gapStart =
            timeline == previous.timeline()
                ? previous
                : new ArchivePosition("", current.systemIdentifier(), timeline, firstSegment, true);
        gaps.add(new ArchiveGap(gapStart, fork.getValue(), primary.names(), 0, primary.method()));
      }
      firstSegment = fork.getValue();
    }
    return gaps;
  }

  /**
   * Returns the segment in which each timeline ended, in order. Without the history, the next
   * timeline's oldest file is an upper bound.
   */
  private Map<Integer, Long> forkSegments(int from, int current) {
    Map<Integer, Long> forks = new TreeMap<>();
    if (history != null && history.timeline() == current) {
      history
          .ended()
          .forEach(ended -> forks.put(ended.timeline(), primary.names().segment(ended.at())));
      return forks;
    }
    int parentTimeline = from;
    for (Map.Entry<Integer, Long> oldestSegment :
        new TreeMap<>(primary.oldestSegments()).subMap(from, false, current, true).entrySet()) {
      forks.put(parentTimeline, oldestSegment.getValue());
      parentTimeline = oldestSegment.getKey();
    }
    return forks;
  }

  private ArchiveGap narrowGap(ArchiveGap gap) {
    ArchivePosition gapStart = gap.start();
    if (!gapStart.systemIdentifier().equals(primary.systemIdentifier())) {
      return new ArchiveGap(gapStart, gap.end(), gap.names(), gap.end(), primary.method());
    }
    for (ArchiverState server : others) {
      gapStart = advanceByFormerPrimary(gapStart, server);
    }
    if (confirmation != null && confirmation.timeline() == gapStart.timeline()) {
      gapStart = gapStart.advanceTo(gap.names().segment(confirmation.before()), true);
    }
    long firstSegment = gapStart.segment();
    long end = gap.end();
    while (firstSegment < end && primary.backfilled().contains(gap.fileName(firstSegment))) {
      firstSegment++;
    }
    while (firstSegment < end && primary.backfilled().contains(gap.fileName(end - 1))) {
      end--;
    }
    return new ArchiveGap(
        gapStart.advanceTo(
            firstSegment, primary.backfilled().contains(WalFileNames.history(gapStart.timeline()))),
        end,
        gap.names(),
        Math.max(firstSegment, primary.oldestSegments().getOrDefault(gapStart.timeline(), end)),
        primary.method());
  }

  /** A server archives its own timeline in order, beginning with the history file. */
  private static ArchivePosition advanceByFormerPrimary(
      ArchivePosition gapStart, ArchiverState server) {
    if (!server.isArchiving()
        || !server.node().equals(gapStart.node())
        || !server.systemIdentifier().equals(gapStart.systemIdentifier())) {
      return gapStart;
    }
    ArchivePosition position = server.position();
    if (position != null && position.timeline() == gapStart.timeline()) {
      return gapStart.advanceTo(position.segment(), !position.historyPending());
    }
    // The statistics survive the clean restart that makes it a standby.
    String lastArchivedFile = server.lastArchived();
    return !server.archivesAsStandby()
            && WalFileNames.isSegment(lastArchivedFile)
            && WalFileNames.timeline(lastArchivedFile) == gapStart.timeline()
        ? gapStart.advanceTo(server.names().segment(lastArchivedFile) + 1, true)
        : gapStart;
  }
}
