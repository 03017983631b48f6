package org.failoverdashboard.bench.regions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.bench.regions.ClusterClients.Commit;
import org.junit.jupiter.api.Test;

class ClusterClientsTest {
  private static long secondWriterCommits(Commit last) {
    return ClusterClients.secondWriterCommits(
        List.of(new Commit(1, 1, 1, 0, 1), new Commit(2, 2, 2, 10, 11), last));
  }

  @Test
  void detectsCommitsOnFormerPrimaryAndAfterSecondPromotion() {
    assertThat(secondWriterCommits(new Commit(3, 1, 1, 12, 13))).isOne();
    assertThat(secondWriterCommits(new Commit(3, 3, 2, 12, 13))).isOne();
  }

  @Test
  void delayedAcknowledgementAndFailbackAreNotSplitBrain() {
    assertThat(secondWriterCommits(new Commit(3, 1, 1, 2, 13))).isZero();
    assertThat(secondWriterCommits(new Commit(3, 1, 3, 12, 13))).isZero();
  }
}
