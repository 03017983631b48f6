package org.failoverdashboard.bench.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.failoverdashboard.bench.campaign.IsolationVerdict.Fork;
import org.junit.jupiter.api.Test;

final class IsolationVerdictTest {
  private static final long LIMIT = 1 << 20;
  private static final long FORK = 50_000_000;
  private static final long ISOLATED_MILLIS = 1_000;
  private static final Commit REPLICATED = commit(1, "old", 900, FORK - 100);
  private static final Commit FIRST_OF_NEW = commit(2, "new", 9_000, FORK + 200);

  @Test
  void acceptsALossUpToTheLimit() {
    IsolationVerdict verdict =
        verdict(
            FORK,
            REPLICATED,
            commit(3, "old", 2_500, FORK + LIMIT),
            commit(4, "old", 3_000, FORK + 500),
            FIRST_OF_NEW);

    assertThat(verdict).isEqualTo(new IsolationVerdict(4, 2, LIMIT, 6_000, 8_000, List.of()));
  }

  @Test
  void reportsNoLossIfEveryRowIsStored() {
    assertThat(verdict(FORK, REPLICATED, FIRST_OF_NEW))
        .isEqualTo(new IsolationVerdict(2, 0, 0, 8_100, 8_000, List.of()));
  }

  @Test
  void failsOnALossBeyondTheLimit() {
    assertThat(verdict(FORK, commit(3, "old", 2_000, FORK + LIMIT + 1), FIRST_OF_NEW).failures())
        .containsExactly("1048577 bytes were lost, but the limit allows 1048576");
  }

  @Test
  void countsTheLimitFromAPartlyReceivedRecord() {
    Commit lost = commit(3, "old", 2_000, FORK + LIMIT + 300);

    assertThat(verdict(FORK + 300, lost, FIRST_OF_NEW).failures()).isEmpty();
    assertThat(verdict(FORK + 299, lost, FIRST_OF_NEW).failures()).hasSize(1);
  }

  @Test
  void allowsAtMostOneRecordOfReceivedButUnusedWal() {
    Commit lost = commit(3, "old", 2_000, FORK + LIMIT + IsolationVerdict.MAX_RECORD_BYTES + 1);

    assertThat(verdict(FORK + LIMIT, lost, FIRST_OF_NEW).failures()).hasSize(1);
  }

  @Test
  void failsIfTheOldPrimaryAcknowledgesAfterTheNewOne() {
    IsolationVerdict verdict =
        verdict(FORK, commit(3, "old", 9_040, FORK + 500), REPLICATED, FIRST_OF_NEW);

    assertThat(verdict.gapMillis()).isEqualTo(-40);
    assertThat(verdict.failures())
        .containsExactly(
            "the primaries overlap: old acknowledged a commit 40 ms after the first of new;"
                + " it was sent 8030 ms after the isolation");
  }

  @Test
  void failsIfARowOfTheNewPrimaryIsLost() {
    assertThat(verdict(FORK, REPLICATED, commit(3, "new", 9_000, FORK + 200)).failures())
        .containsExactly("1 rows of a new primary were lost");
  }

  @Test
  void failsUnlessBothPrimariesAcknowledged() {
    assertThat(verdict(FORK, REPLICATED).failures())
        .containsExactly("the round proves nothing: no failover");
    assertThat(verdict(FORK, FIRST_OF_NEW).failures())
        .containsExactly("the round proves nothing: old acknowledged no commit");
  }

  /** The new primary has the rows 1 and 2. */
  private static IsolationVerdict verdict(long flushed, Commit... commits) {
    return IsolationVerdict.of(
        List.of(commits),
        "old",
        ISOLATED_MILLIS * 1_000_000,
        new Fork(FORK, flushed, Set.of(1L, 2L)),
        LIMIT);
  }

  private static Commit commit(long id, String node, long millis, long position) {
    return new Commit(id, node, (millis - 10) * 1_000_000, millis * 1_000_000, position);
  }
}
