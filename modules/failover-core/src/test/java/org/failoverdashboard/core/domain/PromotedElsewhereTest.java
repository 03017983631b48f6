package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that an external promotion is adopted in an externally managed cluster. */
class PromotedElsewhereTest {
  private final TestCluster cluster =
      TestCluster.dead().writes("beta", 2000, 2).diagnosed(Kind.PRIMARY_DEAD);

  @Test
  void adoptsNodePromotedAfterPrimaryFailed() {
    assertThat(follow(cluster, DecisionOutcome.REFUSE).orElseThrow())
        .returns("promoted-elsewhere", Decision::rule)
        .returns(DecisionOutcome.ADOPT, Decision::outcome)
        .returns(cluster.node("beta").id(), Decision::subject);
  }

  @ParameterizedTest
  @EnumSource
  void doesNotOverrideConclusiveDecision(DecisionOutcome decided) {
    Set<DecisionOutcome> undecided =
        Set.of(DecisionOutcome.REFUSE, DecisionOutcome.ASK_WITNESSES, DecisionOutcome.WATCH);

    assertThat(follow(cluster, decided).isPresent()).isEqualTo(undecided.contains(decided));
  }

  @ParameterizedTest
  @EnumSource
  void doesNotAdoptWhilePrimaryMayBeRunning(Kind kind) {
    assertThat(follow(cluster.diagnosed(kind), DecisionOutcome.WATCH).isPresent())
        .isEqualTo(kind == Kind.PRIMARY_DEAD || kind == Kind.NO_PRIMARY);
  }

  @ParameterizedTest(name = "for {0} ms: {1}")
  @CsvSource({"499, false", "500, true", "2000, true"})
  void adoptsAfterPrimaryIsSuspectedForSilenceLimit(long milliseconds, boolean followed) {
    TestCluster suspected =
        TestCluster.healthy()
            .refusesFor("alpha", Duration.ofMillis(milliseconds))
            .writes("beta", 2000, 2)
            .diagnosed(Kind.PRIMARY_SUSPECTED);

    assertThat(follow(suspected, DecisionOutcome.ASK_WITNESSES).isPresent()).isEqualTo(followed);
  }

  @Test
  void doesNotAdoptNodeThatWroteAlongsidePrimary() {
    TestCluster beside =
        TestCluster.healthy()
            .writes("beta", 2000, 2)
            .writes("alpha", 1500)
            .refuses("alpha")
            .diagnosed(Kind.PRIMARY_DEAD);

    assertThat(follow(beside, DecisionOutcome.REFUSE)).isEmpty();
  }

  private static Optional<Decision> follow(TestCluster seen, DecisionOutcome decided) {
    return ReadinessRules.adoptExternalPromotion(
        seen.snapshot(),
        new Decision(
            "a-rule", decided, "a reason", null, List.of(), null, List.of(), List.of(), List.of()));
  }
}
