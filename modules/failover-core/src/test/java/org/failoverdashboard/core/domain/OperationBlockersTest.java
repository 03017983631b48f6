package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.OperationBlocker;
import org.failoverdashboard.core.api.OperationBlocker.SuggestedAction;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class OperationBlockersTest {
  @Test
  void everyOverrideDescribesItsRisk() {
    assertThat(OperationBlockers.RISKS)
        .containsOnlyKeys(
            Stream.concat(
                    ManualFailoverRequest.OVERRIDABLE.stream(),
                    SwitchoverRules.OVERRIDABLE.stream())
                .toList());
    assertThat(OperationBlockers.RISKS.values()).allSatisfy(risk -> assertThat(risk).endsWith("."));
  }

  static Stream<Arguments> lifted() {
    return Stream.of(
        Arguments.of(
            "silent-without-quorum",
            "silent-without-quorum",
            TestCluster.silent("").maxLossBytes(1L << 30)),
        Arguments.of("loss-not-allowed", "loss-not-allowed", TestCluster.silent("")),
        Arguments.of(
            "primary-unreachable",
            "not-proved",
            TestCluster.healthy()
                .refusesForLong("alpha")
                .streams("beta", 1000)
                .streams("gamma", 1000)),
        Arguments.of("left-cut", "not-proved", TestCluster.leftCut().cut("gamma", 1000)),
        Arguments.of("left-cut-in-part", "not-proved", TestCluster.leftCut().refuses("gamma")),
        Arguments.of(
            "no-primary", "not-proved", TestCluster.healthy().receivesNothing("alpha", 1000)));
  }

  /** Covers refusals by rules, not only by guards. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("lifted")
  void overridableObstacleNamesOverrideAndRisk(String rule, String lift, TestCluster cluster) {
    OperationBlocker first = failover(cluster).getFirst();

    assertThat(first.id()).isEqualTo(rule);
    assertThat(first.lift()).isEqualTo(lift);
    assertThat(first.risk()).isNotBlank();
    assertThat(failover(cluster, lift)).extracting(OperationBlocker::id).doesNotContain(rule);
  }

  static Stream<Arguments> acts() {
    return Stream.of(
        Arguments.of("paused", SuggestedAction.RESUME, failover(TestCluster.dead().paused())),
        Arguments.of(
            "primary-in-maintenance",
            SuggestedAction.END_MAINTENANCE,
            failover(TestCluster.dead().maintenance("alpha"))),
        Arguments.of("takes-writes", SuggestedAction.SWITCH_OVER, failover(TestCluster.healthy())),
        Arguments.of(
            "no-candidate",
            SuggestedAction.START_STANDBY,
            failover(TestCluster.dead().neverPromote("beta").maintenance("gamma"))),
        Arguments.of(
            "competing-primaries",
            SuggestedAction.NAME_PRIMARY,
            failover(TestCluster.healthy().writes("beta", 1100, 2))),
        Arguments.of("no-target", SuggestedAction.START_STANDBY, switchover(standbyStopped())),
        Arguments.of("primary-not-well", SuggestedAction.FAIL_OVER, switchover(TestCluster.dead())),
        Arguments.of("paused", SuggestedAction.RESUME, switchover(TestCluster.healthy().paused())));
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("acts")
  void obstacleWithoutOverrideSuggestsAction(
      String id, SuggestedAction suggestedAction, List<OperationBlocker> found) {
    assertThat(found)
        .singleElement()
        .satisfies(operationBlocker -> {
          assertThat(operationBlocker.id()).isEqualTo(id);
          assertThat(operationBlocker.lift()).isNull();
          assertThat(operationBlocker.acts()).contains(suggestedAction);
        });
  }

  /** Otherwise each refusal would recommend the other operation. */
  @Test
  void stalledCommitsSuggestNeitherFailoverNorSwitchover() {
    TestCluster stalled = TestCluster.healthy().diagnosed(Kind.COMMITS_STALLED);

    assertThat(Stream.of(failover(stalled), switchover(stalled)))
        .allSatisfy(found ->
            assertThat(found)
                .singleElement()
                .satisfies(operationBlocker ->
                    assertThat(operationBlocker.acts())
                        .containsExactly(
                            SuggestedAction.START_STANDBY, SuggestedAction.COMMIT_ALONE)));
  }

  @Test
  void allowedOperationHasNoObstacles() {
    assertThat(failover(TestCluster.dead())).isEmpty();
    assertThat(switchover(TestCluster.healthy())).isEmpty();
  }

  private static List<OperationBlocker> failover(TestCluster cluster, String... lifts) {
    return cluster.ordered(lifts).snapshot().decide().obstacles();
  }

  private static List<OperationBlocker> switchover(TestCluster cluster) {
    return SwitchoverRules.decide(cluster.snapshot(), null, Readiness.CLEAR).obstacles();
  }

  private static TestCluster standbyStopped() {
    return new TestCluster().without("gamma").writes("alpha", 1000).refuses("beta");
  }
}
