package org.failoverdashboard.bench.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.bench.failover.FailoverTrial.LateCommits;
import org.failoverdashboard.lab.writers.AcknowledgedCommit;
import org.junit.jupiter.api.Test;

final class LateCommitsTest {
  @Test
  void sequentialPrimariesHaveNoLateCommits() {
    assertThat(
            countLateCommits(
                commit("old", 1), commit("old", 2), commit("new", 3), commit("new", 4)))
        .isZero();
  }

  @Test
  void countsOldPrimaryCommitsAfterFirstSuccessorCommit() {
    assertThat(
            countLateCommits(
                commit("old", 1),
                commit("new", 3),
                commit("old", 4),
                commit("new", 5),
                commit("old", 6)))
        .isEqualTo(2);
  }

  @Test
  void lateCommitCountIsIndependentOfInputOrder() {
    assertThat(
            countLateCommits(
                commit("new", 3), commit("new", 5), commit("old", 4), commit("old", 1)))
        .isEqualTo(1);
  }

  @Test
  void countsNoLateCommitsWithoutNewPrimary() {
    assertThat(countLateCommits(commit("old", 1), commit("old", 2))).isZero();
    assertThat(countLateCommits()).isZero();
  }

  private static int countLateCommits(AcknowledgedCommit... rows) {
    return new LateCommits(List.of(rows), "old").count();
  }

  private static AcknowledgedCommit commit(String node, long nanoTime) {
    return new AcknowledgedCommit(nanoTime, nanoTime, node);
  }
}
