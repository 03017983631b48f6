package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.OperationBlocker;
import org.failoverdashboard.core.api.OperationBlocker.SuggestedAction;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class OperationBlockersTest {
  @Test
  void everyOverrideDescribesItsRisk() {
    Map<String, String> risks = new HashMap<>(OperationBlockers.RISKS);
    ReadinessTable.overridable().forEach(it -> risks.put(it.id(), it.risk().description()));

    assertThat(risks)
        .containsOnlyKeys(
            Stream.concat(
                    ManualFailoverRequest.OVERRIDABLE_GUARDS.stream(),
                    SwitchoverRules.OVERRIDABLE_GUARDS.stream())
                .toList());
    assertThat(risks.values()).allSatisfy(risk -> assertThat(risk).endsWith("."));
  }

  static Stream<Arguments> overridableCases() {
    return Stream.of(
        Arguments.of(
            "silent-without-quorum",
            "silent-without-quorum",
            TestCluster.silentPrimary("").maxLossBytes(1L << 30)),
        Arguments.of("loss-not-allowed", "loss-not-allowed", TestCluster.silentPrimary("")),
        Arguments.of(
            "primary-unreachable",
            "not-proved",
            TestCluster.healthy()
                .refusesPastSilenceLimit("alpha")
                .streams("beta", 1000)
                .streams("gamma", 1000)),
        Arguments.of("left-cut", "not-proved", TestCluster.leftDetached().detached("gamma", 1000)),
        Arguments.of("left-cut-in-part", "not-proved", TestCluster.leftDetached().refuses("gamma")),
        Arguments.of(
            "no-primary", "not-proved", TestCluster.healthy().receivesNothing("alpha", 1000)));
  }

  /** Covers refusals by rules, not only by guards. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("overridableCases")
  void overridableBlockerNamesOverrideAndRisk(String rule, String override, TestCluster cluster) {
    OperationBlocker first = failoverBlockers(cluster).getFirst();

    assertThat(first.id()).isEqualTo(rule);
    assertThat(first.override()).isEqualTo(override);
    assertThat(first.risk()).isNotBlank();
    assertThat(failoverBlockers(cluster, override))
        .extracting(OperationBlocker::id)
        .doesNotContain(rule);
  }

  static Stream<Arguments> suggestedActionCases() {
    return Stream.of(
        Arguments.of(
            "paused", SuggestedAction.RESUME, failoverBlockers(TestCluster.deadPrimary().paused())),
        Arguments.of(
            "primary-in-maintenance",
            SuggestedAction.END_MAINTENANCE,
            failoverBlockers(TestCluster.deadPrimary().maintenance("alpha"))),
        Arguments.of(
            "takes-writes", SuggestedAction.SWITCH_OVER, failoverBlockers(TestCluster.healthy())),
        Arguments.of(
            "no-candidate",
            SuggestedAction.START_STANDBY,
            failoverBlockers(TestCluster.deadPrimary().neverPromote("beta").maintenance("gamma"))),
        Arguments.of(
            "competing-primaries",
            SuggestedAction.NAME_PRIMARY,
            failoverBlockers(TestCluster.healthy().writes("beta", 1100, 2))),
        Arguments.of(
            "no-target", SuggestedAction.START_STANDBY, switchoverBlockers(standbyStopped())),
        Arguments.of(
            "primary-not-well",
            SuggestedAction.FAIL_OVER,
            switchoverBlockers(TestCluster.deadPrimary())),
        Arguments.of(
            "paused", SuggestedAction.RESUME, switchoverBlockers(TestCluster.healthy().paused())));
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("suggestedActionCases")
  void blockerWithoutOverrideSuggestsAction(
      String id, SuggestedAction suggestedAction, List<OperationBlocker> blockers) {
    assertThat(blockers)
        .singleElement()
        .satisfies(operationBlocker -> {
          assertThat(operationBlocker.id()).isEqualTo(id);
          assertThat(operationBlocker.override()).isNull();
          assertThat(operationBlocker.actions()).contains(suggestedAction);
        });
  }

  /** Otherwise each refusal would recommend the other operation. */
  @Test
  void stalledCommitsSuggestNeitherFailoverNorSwitchover() {
    TestCluster stalledCluster = TestCluster.healthy().withDiagnosis(Kind.COMMITS_STALLED);

    assertThat(Stream.of(failoverBlockers(stalledCluster), switchoverBlockers(stalledCluster)))
        .allSatisfy(blockers ->
            assertThat(blockers)
                .singleElement()
                .satisfies(operationBlocker ->
                    assertThat(operationBlocker.actions())
                        .containsExactly(
                            SuggestedAction.START_STANDBY, SuggestedAction.COMMIT_ALONE)));
  }

  @Test
  void allowedOperationHasNoBlockers() {
    assertThat(failoverBlockers(TestCluster.deadPrimary())).isEmpty();
    assertThat(switchoverBlockers(TestCluster.healthy())).isEmpty();
  }

  private static List<OperationBlocker> failoverBlockers(TestCluster cluster, String... overrides) {
    return OperationBlockers.of(RuleTable.decide(cluster.failoverRequested(overrides).snapshot()));
  }

  private static List<OperationBlocker> switchoverBlockers(TestCluster cluster) {
    return OperationBlockers.of(
        SwitchoverRules.decide(cluster.snapshot(), null, Readiness.NO_FINDINGS));
  }

  private static TestCluster standbyStopped() {
    return new TestCluster().withoutNodes("gamma").writes("alpha", 1000).refuses("beta");
  }
}
