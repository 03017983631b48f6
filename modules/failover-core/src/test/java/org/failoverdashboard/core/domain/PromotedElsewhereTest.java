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
      TestCluster.deadPrimary().writes("beta", 2000, 2).withDiagnosis(Kind.PRIMARY_DEAD);

  @Test
  void adoptsNodePromotedAfterPrimaryFailed() {
    assertThat(adoptExternalPromotion(cluster, DecisionOutcome.REFUSE).orElseThrow())
        .returns("promoted-elsewhere", Decision::rule)
        .returns(DecisionOutcome.ADOPT, Decision::outcome)
        .returns(cluster.node("beta").id(), Decision::subject);
  }

  @ParameterizedTest
  @EnumSource
  void doesNotOverrideConclusiveDecision(DecisionOutcome outcome) {
    Set<DecisionOutcome> inconclusiveOutcomes =
        Set.of(DecisionOutcome.REFUSE, DecisionOutcome.ASK_WITNESSES, DecisionOutcome.WATCH);

    assertThat(adoptExternalPromotion(cluster, outcome).isPresent())
        .isEqualTo(inconclusiveOutcomes.contains(outcome));
  }

  @ParameterizedTest
  @EnumSource
  void doesNotAdoptWhilePrimaryMayBeRunning(Kind kind) {
    assertThat(
            adoptExternalPromotion(cluster.withDiagnosis(kind), DecisionOutcome.WATCH).isPresent())
        .isEqualTo(kind == Kind.PRIMARY_DEAD || kind == Kind.NO_PRIMARY);
  }

  @ParameterizedTest(name = "for {0} ms: {1}")
  @CsvSource({"499, false", "500, true", "2000, true"})
  void adoptsAfterPrimaryIsSuspectedForSilenceLimit(long milliseconds, boolean adopted) {
    TestCluster suspectedCluster =
        TestCluster.healthy()
            .refusesFor("alpha", Duration.ofMillis(milliseconds))
            .writes("beta", 2000, 2)
            .withDiagnosis(Kind.PRIMARY_SUSPECTED);

    assertThat(adoptExternalPromotion(suspectedCluster, DecisionOutcome.ASK_WITNESSES).isPresent())
        .isEqualTo(adopted);
  }

  @Test
  void doesNotAdoptNodeThatWroteAlongsidePrimary() {
    TestCluster twoPrimaries =
        TestCluster.healthy()
            .writes("beta", 2000, 2)
            .writes("alpha", 1500)
            .refuses("alpha")
            .withDiagnosis(Kind.PRIMARY_DEAD);

    assertThat(adoptExternalPromotion(twoPrimaries, DecisionOutcome.REFUSE)).isEmpty();
  }

  private static Optional<Decision> adoptExternalPromotion(
      TestCluster testCluster, DecisionOutcome outcome) {
    return ReadinessRules.adoptExternalPromotion(
        testCluster.snapshot(),
        new Decision(
            "a-rule", outcome, "a reason", null, List.of(), null, List.of(), List.of(), List.of()));
  }
}
