package org.failoverdashboard.bench.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.bench.failover.FailoverTrial.LateCommits;
import org.failoverdashboard.lab.writers.AcknowledgedCommit;
import org.junit.jupiter.api.Test;

final class LateCommitsTest {
  @Test
  void oneAfterTheOtherIsNone() {
    assertThat(count(row("old", 1), row("old", 2), row("new", 3), row("new", 4))).isZero();
  }

  @Test
  void whatTheOldOneAcknowledgesAfterTheNewOneBeganCounts() {
    assertThat(count(row("old", 1), row("new", 3), row("old", 4), row("new", 5), row("old", 6)))
        .isEqualTo(2);
  }

  @Test
  void theOrderOfTheListDoesNotMatter() {
    assertThat(count(row("new", 3), row("new", 5), row("old", 4), row("old", 1))).isEqualTo(1);
  }

  @Test
  void withoutASuccessorNothingIsLate() {
    assertThat(count(row("old", 1), row("old", 2))).isZero();
    assertThat(count()).isZero();
  }

  private static int count(AcknowledgedCommit... rows) {
    return new LateCommits(List.of(rows), "old").count();
  }

  private static AcknowledgedCommit row(String node, long nanoTime) {
    return new AcknowledgedCommit(nanoTime, nanoTime, node);
  }
}
