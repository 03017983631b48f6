package org.failoverdashboard.core.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.TimelineHistory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ArchiveGapRulesTest {
  private static final WalFileNames NAMES = new WalFileNames(16 << 20);
  private static final ArchivePosition PREVIOUS_POSITION =
      new ArchivePosition("old", "1", 1, 5, false);

  private BackfillMethod method = BackfillMethod.COMMAND;
  private boolean archiveAlways;
  private int timeline = 2;
  private @Nullable TimelineHistory history = TimelineHistory.parse(2, "1 0/8000100");
  private Map<Integer, Long> oldestSegments = Map.of(1, 1L, 2, 8L);
  private Set<String> backfilledFiles = Set.of();
  private List<ArchiverState> otherArchivers = List.of();
  private @Nullable ArchiveConfirmation confirmation;

  @Test
  void archiveGapEndsBeforeSegmentOfTimelineFork() {
    assertThat(singleGap().files())
        .isEqualTo("000000010000000000000005 to 000000010000000000000007 (3 segments)");
    history = TimelineHistory.parse(2, "1 0/8000000");
    assertThat(singleGap().end()).isEqualTo(8);
    history = TimelineHistory.parse(2, "1 0/5FFFFF8");
    assertThat(findGaps()).isEmpty();
  }

  @Test
  void fileNamesDependOnTheSegmentSize() {
    assertThat(NAMES.name(10, 257)).isEqualTo("0000000A0000000100000001");
    assertThat(new WalFileNames(1 << 30).name(1, 9)).isEqualTo("000000010000000200000001");
    assertThat(new WalFileNames(1 << 20).segment("000000010000000100000FFF")).isEqualTo(8191);
  }

  @Test
  void skippedTimelineIsReportedWithItsHistoryFile() {
    timeline = 3;
    history = TimelineHistory.parse(3, "1 0/8000100\n2 0/9000100");
    oldestSegments = Map.of(1, 1L, 2, 8L, 3, 9L);
    List<ArchiveGap> gaps = findGaps();
    assertThat(gaps).hasSize(2);
    assertThat(gaps.getLast().files()).isEqualTo("00000002.history and 000000020000000000000008");
    assertThat(BackfillStatement.of(gaps.getLast())).contains("OR name = '00000002.history'");
    history = null;
    assertThat(findGaps()).as("derived from the file names").isEqualTo(gaps);
  }

  @Test
  void reportsNoGapWithoutEarlierArchivingOrAfterUpgrade() {
    assertThat(rules().apply(null, List.of()).open()).isEmpty();
    assertThat(rules().apply(new ArchivePosition("old", "other", 1, 5, false), List.of()).open())
        .isEmpty();
  }

  @Test
  void reportsNoGapIfStandbyAlsoArchived() {
    archiveAlways = true;
    assertThat(findGaps()).isEmpty();
  }

  @Test
  void primaryWithoutArchivingCannotRepairGap() {
    method = BackfillMethod.NONE;
    assertThat(singleGap().repairable()).isEmpty();
    assertThat(singleGap().unrepairable()).contains(singleGap());
    assertThat(rules().apply(PREVIOUS_POSITION, List.of()).position()).isNull();
  }

  @Test
  void removedSegmentsRemainUnrepairableAfterBackfill() {
    oldestSegments = Map.of(1, 7L, 2, 8L);
    assertThat(singleGap().repairable().map(ArchiveGap::files)).contains(NAMES.name(1, 7));
    backfilledFiles = Set.of(NAMES.name(1, 7));
    assertThat(singleGap().repairable()).isEmpty();
    assertThat(singleGap().unrepairable().orElseThrow().files()).endsWith("06 (2 segments)");
  }

  @Test
  void segmentThatFailedToArchiveKeepsGapOpen() {
    backfilledFiles = Set.of(NAMES.name(1, 5), NAMES.name(1, 7));
    assertThat(singleGap().files()).isEqualTo(NAMES.name(1, 6));
  }

  @Test
  void onlyFormerPrimarysArchiverStatisticsCloseGap() {
    otherArchivers = List.of(standbyArchiver("third"));
    assertThat(findGaps()).hasSize(1);
    otherArchivers = List.of(standbyArchiver("old"));
    assertThat(findGaps()).isEmpty();
  }

  @Test
  void rejoinClosesGapUpToRejoinedNodesPosition() {
    ArchiveGapRules.Result first = rules().apply(PREVIOUS_POSITION, List.of());
    confirmation = new ArchiveConfirmation(1, Lsn.parse("0/7000100"));
    assertThat(singleGap().files()).isEqualTo(NAMES.name(1, 7));
    confirmation =
        ArchiveConfirmation.find(
                "rejoin: the WAL segments of timeline 1 before 0/8000100 are archived")
            .orElseThrow();
    ArchiveGapRules.Result second = rules().apply(first.position(), first.open());
    assertThat(second.open()).isEmpty();
    assertThat(second.closed()).isEqualTo(first.found());
  }

  @Test
  void formerPrimaryThatStillArchivesGetsOneIntervalBeforeTheBackfill() {
    ArchiveGapRules.Result first = rules().apply(PREVIOUS_POSITION, List.of());
    assertThat(rules().toBackfill(first)).isEqualTo(first.found());
    otherArchivers =
        List.of(
            new ArchiverState(
                "old", "1", NAMES, method, false, PREVIOUS_POSITION, "", Map.of(), Set.of()));
    assertThat(rules().toBackfill(first)).isEmpty();
    assertThat(rules().toBackfill(rules().apply(first.position(), first.open()))).hasSize(1);
  }

  @Test
  void namesFirstSegmentOfTimelineUntilItIsArchived() {
    assertThat(rules().unarchivedFirstSegment(PREVIOUS_POSITION)).isEmpty();
    history = TimelineHistory.parse(2, "1 0/9000100");
    assertThat(rules().unarchivedFirstSegment(null)).contains(NAMES.name(2, 9));
    history = null;
    oldestSegments = Map.of(2, 9L);
    assertThat(rules().unarchivedFirstSegment(PREVIOUS_POSITION)).contains(NAMES.name(2, 9));
    assertThat(rules().unarchivedFirstSegment(rules().primary().position())).isEmpty();
    method = BackfillMethod.NONE;
    assertThat(rules().unarchivedFirstSegment(PREVIOUS_POSITION)).isEmpty();
  }

  private ArchiverState standbyArchiver(String node) {
    return new ArchiverState(
        node, "1", NAMES, method, false, null, NAMES.name(1, 7), Map.of(), Set.of());
  }

  private ArchiveGap singleGap() {
    assertThat(findGaps()).hasSize(1);
    return findGaps().getFirst();
  }

  private List<ArchiveGap> findGaps() {
    return rules().apply(PREVIOUS_POSITION, List.of()).found();
  }

  private ArchiveGapRules rules() {
    ArchivePosition position = new ArchivePosition("new", "1", timeline, 9, false);
    return new ArchiveGapRules(
        new ArchiverState(
            "new",
            "1",
            NAMES,
            method,
            archiveAlways,
            position,
            "",
            oldestSegments,
            backfilledFiles),
        history,
        otherArchivers,
        confirmation);
  }
}
