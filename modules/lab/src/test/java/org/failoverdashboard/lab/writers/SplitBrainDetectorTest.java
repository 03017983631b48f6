package org.failoverdashboard.lab.writers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.lab.writers.SplitBrainDetector.Write;
import org.junit.jupiter.api.Test;

class SplitBrainDetectorTest {
  private static long secondWriterCommits(Write last) {
    return SplitBrainDetector.countSecondWriterCommits(
        List.of(new Write("a", 1, 1, 0, 1), new Write("b", 2, 2, 10, 11), last));
  }

  @Test
  void detectsCommitsOnFormerPrimaryAndAfterSecondPromotion() {
    assertThat(secondWriterCommits(new Write("a", 1, 3, 12, 13))).isOne();
    assertThat(secondWriterCommits(new Write("c", 2, 3, 12, 13))).isOne();
  }

  @Test
  void delayedAcknowledgementAndFailbackAreNotSplitBrain() {
    assertThat(secondWriterCommits(new Write("a", 1, 3, 2, 13))).isZero();
    assertThat(secondWriterCommits(new Write("a", 3, 3, 12, 13))).isZero();
  }
}
