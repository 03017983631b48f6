package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FencingStandbyNamesTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "*", "ANY 1 (a, b)", "FIRST 2 (\"a b\", \"c\"\"d\")"})
  void fencingValuePreservesPreviousStandbyNames(String names) {
    String fenceValue = FencingStandbyNames.encode(names, 8);

    assertThat(FencingStandbyNames.isFencingValue(fenceValue)).isTrue();
    assertThat(FencingStandbyNames.replaced(fenceValue)).isEqualTo(names);
  }

  @Test
  void restoresNoStandbyNamesWhenPreviouslyUnset() {
    String fenceValue = FencingStandbyNames.encode(null, 8);

    assertThat(FencingStandbyNames.isFencingValue(fenceValue)).isTrue();
    assertThat(FencingStandbyNames.replaced(fenceValue)).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\"", "null", "*", "ANY 1 (failover)"})
  void doesNotMistakeUserValueForFence(String names) {
    assertThat(FencingStandbyNames.isFencingValue(names)).isFalse();
  }

  @Test
  void parsesTermFromFencingValue() {
    assertThat(FencingStandbyNames.termOf(FencingStandbyNames.encode("ANY 1 (a, b)", 12)))
        .hasValue(12);
    assertThat(FencingStandbyNames.termOf(FencingStandbyNames.encode(null, 3))).hasValue(3);
    assertThat(FencingStandbyNames.termOf("ANY 1 (a, b)")).isEmpty();
  }

  @Test
  void fencingInNewTermKeepsOriginalStandbyNames() {
    String reencodedValue =
        FencingStandbyNames.encode(FencingStandbyNames.encode("ANY 1 (*)", 8), 12);

    assertThat(FencingStandbyNames.belongsToTerm(reencodedValue, 12)).isTrue();
    assertThat(FencingStandbyNames.belongsToTerm(reencodedValue, 8)).isFalse();
    assertThat(FencingStandbyNames.belongsToTerm(reencodedValue, 1)).isFalse();
    assertThat(FencingStandbyNames.replaced(reencodedValue)).isEqualTo("ANY 1 (*)");
    assertThat(FencingStandbyNames.belongsToTerm(FencingStandbyNames.encode(null, 8), 8)).isTrue();
  }

  @Test
  void fenceStoresCommitLevelAndHasNoTerm() {
    String fenceValue = FencingStandbyNames.encode("ANY 1 (*)", "off", OptionalLong.empty());
    String reencodedValue = FencingStandbyNames.encode(fenceValue, null, OptionalLong.empty());

    assertThat(reencodedValue).isEqualTo(fenceValue);
    assertThat(fenceValue).startsWith("\"failover-dashboard: nobody, term 0");
    assertThat(
            FencingStandbyNames.isFencingValue(
                "\"failover-dashboard: nobody, fenced, instead of a\""))
        .isTrue();
    assertThat(FencingStandbyNames.isFencingValue(fenceValue)).isTrue();
    assertThat(FencingStandbyNames.termOf(fenceValue)).isEmpty();
    assertThat(FencingStandbyNames.replaced(fenceValue)).isEqualTo("ANY 1 (*)");
    assertThat(FencingStandbyNames.replacedCommit(fenceValue)).isEqualTo("off");
    assertThat(FencingStandbyNames.replacedCommit(FencingStandbyNames.encode(null, 8))).isNull();
  }
}
