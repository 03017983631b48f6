package org.failoverdashboard.group.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.failoverdashboard.group.domain.ProtocolModel.Rule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("group")
class ProtocolModelTest {
  @ParameterizedTest(name = "voters {0} to {1}, {2} elections, lost disks: {3}")
  @CsvSource({"abc, abc, 2, true", "a, abc, 2, true", "abc, abd, 2, false", "abc, abc, 3, false"})
  void losesNoCommitAndHasOneWriter(String first, String last, int elections, boolean diskLosses) {
    ProtocolModel.Result result = ProtocolModel.check(first, last, elections, diskLosses);
    System.out.printf(
        "%s to %s, %d elections: %,d states%n", first, last, elections, result.states());
    assertThat(result.counterexample()).isEmpty();
    assertThat(result.states()).isGreaterThan(1_000);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"COMPLETE_PARTIAL_SEGMENT", "NO_REPORT_AFTER_LOST_WAL"})
  void failsWithoutAnyOneRule(Rule rule) {
    ProtocolModel.Result result =
        ProtocolModel.check(
            "abc",
            rule == Rule.MAJORITY_OF_FORMER_VOTERS ? "abd" : "abc",
            2,
            rule == Rule.NO_REPORT_WITHOUT_DATA,
            rule);
    System.out.println(rule + ": " + result.counterexample().orElse(""));
    assertThat(result.counterexample()).isPresent();
  }

  @Test
  void partialSegmentLosesACommitWithoutBothSafeguards() {
    Optional<String> trace =
        ProtocolModel.check(
                "abc",
                "abc",
                2,
                false,
                Rule.COMPLETE_PARTIAL_SEGMENT,
                Rule.NO_REPORT_AFTER_LOST_WAL)
            .counterexample();
    System.out.println(trace.orElse(""));
    assertThat(trace.orElse("")).contains("an acknowledged commit is lost", "part of a segment");
  }

  @Test
  void checkOfReportsAlonePreventsThatLoss() {
    assertThat(
            ProtocolModel.check("abc", "abc", 2, false, Rule.COMPLETE_PARTIAL_SEGMENT)
                .counterexample())
        .isEmpty();
  }
}
