package org.failoverdashboard.group.domain;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EpochTest {
  /**
   * The winner of epoch 2 forked at 100 and was lost. The winner of epoch 3 had received nothing
   * from it.
   */
  private final Epoch third =
      Epoch.first("a")
          .elect("a", new Position(0, 10, 0))
          .next()
          .elect("b", new Position(1, 100, 1))
          .next()
          .elect("c", new Position(1, 90, 2));

  @ParameterizedTest
  @CsvSource({
    "90, 2, true",
    "80, 1, true",
    "95, 1, false",
    "95, 2, false",
    "110, 2, false",
    "110, 3, true"
  })
  void followsByTheWalThatWasReceived(long lsn, long attached, boolean follows) {
    assertThat(third.canFollow(new Position(1, lsn, attached))).isEqualTo(follows);
    assertThat(third.lacks(new Position(1, lsn, attached))).isNotEqualTo(follows);
  }

  @Test
  void forgottenEpochNeedsARebuildButProvesNoLoss() {
    Epoch epoch = third;
    for (long number = 3; number < 20; number++) {
      epoch = epoch.next().elect("a", new Position(number, 100 * number, number));
    }

    assertThat(epoch.canFollow(new Position(1, 80, 1))).isFalse();
    assertThat(epoch.lacks(new Position(1, 80, 1))).isFalse();
  }
}
