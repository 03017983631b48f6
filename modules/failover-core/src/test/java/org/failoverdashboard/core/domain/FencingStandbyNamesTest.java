package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FencingStandbyNamesTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "*", "ANY 1 (a, b)", "FIRST 2 (\"a b\", \"c\"\"d\")"})
  void preservesPreviousValue(String names) {
    String nobody = FencingStandbyNames.encode(names, 8);

    assertThat(FencingStandbyNames.isFencingValue(nobody)).isTrue();
    assertThat(FencingStandbyNames.replaced(nobody)).isEqualTo(names);
  }

  @Test
  void restoresNothingWhenPreviouslyUnset() {
    String nobody = FencingStandbyNames.encode(null, 8);

    assertThat(FencingStandbyNames.isFencingValue(nobody)).isTrue();
    assertThat(FencingStandbyNames.replaced(nobody)).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\"", "null", "*", "ANY 1 (failover)"})
  void doesNotMistakeUserValueForFence(String names) {
    assertThat(FencingStandbyNames.isFencingValue(names)).isFalse();
  }

  @Test
  void parsesTerm() {
    assertThat(FencingStandbyNames.termOf(FencingStandbyNames.encode("ANY 1 (a, b)", 12)))
        .hasValue(12);
    assertThat(FencingStandbyNames.termOf(FencingStandbyNames.encode(null, 3))).hasValue(3);
    assertThat(FencingStandbyNames.termOf("ANY 1 (a, b)")).isEmpty();
  }

  @Test
  void newTermKeepsOriginalValue() {
    String taken = FencingStandbyNames.encode(FencingStandbyNames.encode("ANY 1 (*)", 8), 12);

    assertThat(FencingStandbyNames.belongsToTerm(taken, 12)).isTrue();
    assertThat(FencingStandbyNames.belongsToTerm(taken, 8)).isFalse();
    assertThat(FencingStandbyNames.belongsToTerm(taken, 1)).isFalse();
    assertThat(FencingStandbyNames.replaced(taken)).isEqualTo("ANY 1 (*)");
    assertThat(FencingStandbyNames.belongsToTerm(FencingStandbyNames.encode(null, 8), 8)).isTrue();
  }

  @Test
  void fenceStoresCommitLevelAndHasNoTerm() {
    String fenced = FencingStandbyNames.encode("ANY 1 (*)", "off", OptionalLong.empty());
    String again = FencingStandbyNames.encode(fenced, null, OptionalLong.empty());

    assertThat(again).isEqualTo(fenced);
    assertThat(fenced).as("to earlier releases").startsWith("\"failover-dashboard: nobody, term 0");
    assertThat(
            FencingStandbyNames.isFencingValue(
                "\"failover-dashboard: nobody, fenced, instead of a\""))
        .isTrue();
    assertThat(FencingStandbyNames.isFencingValue(fenced)).isTrue();
    assertThat(FencingStandbyNames.termOf(fenced)).isEmpty();
    assertThat(FencingStandbyNames.replaced(fenced)).isEqualTo("ANY 1 (*)");
    assertThat(FencingStandbyNames.replacedCommit(fenced)).isEqualTo("off");
    assertThat(FencingStandbyNames.replacedCommit(FencingStandbyNames.encode(null, 8))).isNull();
  }
}
