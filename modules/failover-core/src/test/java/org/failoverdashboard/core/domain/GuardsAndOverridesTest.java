package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.core.domain.RuleTableTest.rule;
import static org.failoverdashboard.core.domain.RuleTableTest.withRunningFailover;

import java.time.Duration;
import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.core.api.OperationBlocker;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the failover guards and their manual overrides. */
final class GuardsAndOverridesTest {
  static Stream<Arguments> guardCases() {
    return Stream.of(
        Arguments.of("paused", TestCluster.deadPrimary().paused()),
        Arguments.of("automatic-failover-off", TestCluster.deadPrimary().automaticFailover(false)),
        Arguments.of("primary-in-maintenance", TestCluster.deadPrimary().maintenance("alpha")),
        Arguments.of(
            "not-leading",
            TestCluster.deadPrimary().withContext(c -> withLeadership(c, false, true))),
        Arguments.of(
            "control-database-down",
            TestCluster.deadPrimary().withContext(c -> withLeadership(c, true, false))),
        Arguments.of(
            "warm-up",
            TestCluster.deadPrimary().withContext(c -> withUptime(c, Duration.ofMillis(4_999)))),
        Arguments.of(
            "cool-down",
            TestCluster.deadPrimary()
                .withContext(c -> withLastFailover(c, Duration.ofMillis(59_999)))),
        Arguments.of("not-enough-observers", TestCluster.deadPrimary().observersRequired(2)),
        Arguments.of(
            "storm-brake",
            TestCluster.deadPrimary().withContext(GuardsAndOverridesTest::withMassFailure)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("guardCases")
  void eachGuardBlocksFailoverAndNamesItsOverride(String guard, TestCluster cluster) {
    Decision decision = RuleTable.decide(cluster.snapshot());

    assertThat(decision.rule()).isEqualTo("vetoed");
    assertThat(decision.vetoes()).extracting(GuardVeto::guard).containsExactly(guard);
    assertThat(decision.vetoes()).allSatisfy(veto -> assertThat(veto.override()).isNotBlank());
    assertThat(decision.reason()).isEqualTo(decision.vetoes().getFirst().reason());
  }

  static Stream<TestCluster> clustersAtGuardLimit() {
    return Stream.of(
        TestCluster.deadPrimary().withContext(c -> withUptime(c, Duration.ofSeconds(5))),
        TestCluster.deadPrimary().withContext(c -> withLastFailover(c, Duration.ofSeconds(60))),
        TestCluster.deadPrimary()
            .observersRequired(2)
            .votes(new InstanceVote("there", Kind.PRIMARY_DEAD)));
  }

  @ParameterizedTest
  @MethodSource("clustersAtGuardLimit")
  void guardPassesExactlyAtItsLimit(TestCluster cluster) {
    assertThat(RuleTable.decide(cluster.snapshot()).outcome()).isEqualTo(DecisionOutcome.FAIL_OVER);
  }

  @ParameterizedTest
  @EnumSource(
      value = Kind.class,
      names = {
        "PRIMARY_SUSPECTED",
        "PRIMARY_UNREACHABLE",
        "NO_PRIMARY",
        "TWO_PRIMARIES",
        "UNKNOWN"
      })
  void inconclusiveVoteDoesNotConfirmFailure(Kind kind) {
    TestCluster cluster =
        TestCluster.deadPrimary().observersRequired(2).votes(new InstanceVote("there", kind));

    assertThat(RuleTable.decide(cluster.snapshot()).rule()).isEqualTo("vetoed");
  }

  @ParameterizedTest
  @EnumSource(
      value = Kind.class,
      names = {"HEALTHY", "DEGRADED", "COMMITS_STALLED", "WRITES_STALLED", "PRIMARY_REJECTING"})
  void reasonNamesInstancesThatCanAndCannotReachPrimary(Kind kind) {
    TestCluster cluster = TestCluster.deadPrimary().votes(new InstanceVote("there", kind));

    Decision decision = RuleTable.decide(cluster.snapshot());

    assertThat(decision.rule()).isEqualTo("seen-by-others");
    assertThat(decision.reason())
        .contains("still responds to instance there", "its connection to instance here");
  }

  @Test
  void otherVotesAreIgnoredWhilePrimaryIsHealthy() {
    TestCluster cluster = TestCluster.healthy().votes(new InstanceVote("there", Kind.HEALTHY));

    assertThat(RuleTable.decide(cluster.snapshot()).rule()).isEqualTo("healthy");
  }

  static Stream<Arguments> overridableGuardCases() {
    return Stream.of(
        Arguments.of(
            "cool-down",
            TestCluster.deadPrimary().withContext(c -> withLastFailover(c, Duration.ZERO))),
        Arguments.of(
            "warm-up", TestCluster.deadPrimary().withContext(c -> withUptime(c, Duration.ZERO))),
        Arguments.of(
            "storm-brake",
            TestCluster.deadPrimary().withContext(GuardsAndOverridesTest::withMassFailure)),
        Arguments.of("not-enough-observers", TestCluster.deadPrimary().observersRequired(2)),
        Arguments.of(
            "seen-by-others",
            TestCluster.deadPrimary().votes(new InstanceVote("there", Kind.HEALTHY))),
        Arguments.of("loss-not-allowed", TestCluster.deadPrimary().refuses("gamma")),
        Arguments.of("silent-without-quorum", TestCluster.silentPrimary("").maxLossBytes(1 << 20)),
        Arguments.of(
            "not-proved", TestCluster.deadPrimary().fails("alpha", FailureKind.CONNECTION_LOST)),
        Arguments.of(
            "not-proved", TestCluster.deadPrimary().fails("alpha", FailureKind.AUTHENTICATION)),
        Arguments.of("not-proved", TestCluster.healthy().readOnly("alpha", 1000, 1)),
        Arguments.of("not-proved", TestCluster.healthy().refusesPastSilenceLimit("alpha")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("overridableGuardCases")
  void requestOverridesOnlyNamedGuards(String override, TestCluster cluster) {
    assertThat(RuleTable.decide(cluster.failoverRequested().snapshot()).outcome())
        .as("a request without overrides")
        .isNotEqualTo(DecisionOutcome.FAIL_OVER);

    Decision decision = RuleTable.decide(cluster.failoverRequested(override).snapshot());

    assertThat(decision.rule()).isEqualTo("ordered");
    assertThat(decision.reason()).contains("requested by ops: because I say so");
  }

  @Test
  void decisionListsOverriddenVetoes() {
    TestCluster cluster =
        TestCluster.deadPrimary()
            .withContext(c -> withLastFailover(c, Duration.ZERO))
            .failoverRequested("cool-down");

    Decision decision = RuleTable.decide(cluster.snapshot());

    assertThat(decision.vetoes()).isEmpty();
    assertThat(decision.overridden()).extracting(GuardVeto::guard).containsExactly("cool-down");
  }

  @Test
  void manualRequestWorksWhenAutomaticFailoverIsOff() {
    TestCluster cluster = TestCluster.deadPrimary().automaticFailover(false);

    assertThat(RuleTable.decide(cluster.failoverRequested().snapshot()).rule())
        .isEqualTo("ordered");
  }

  @Test
  void stalledWritesRequireSameVotesAsDeadPrimary() {
    TestCluster cluster =
        TestCluster.healthy()
            .withDiagnosis(Kind.WRITES_STALLED)
            .onWritesStalled(FailureResponse.FAIL_OVER)
            .observersRequired(2);
    assertThat(rule(cluster)).isEqualTo("vetoed");
    assertThat(rule(cluster.votes(new InstanceVote("there", Kind.HEALTHY)))).isEqualTo("vetoed");

    assertThat(rule(cluster.votes(new InstanceVote("there", Kind.WRITES_STALLED))))
        .isEqualTo("writes-given-up");
  }

  @Test
  void stalledWritesVoteDoesNotConfirmDeadPrimary() {
    TestCluster cluster =
        TestCluster.deadPrimary()
            .observersRequired(2)
            .votes(new InstanceVote("there", Kind.WRITES_STALLED))
            .failoverRequested("seen-by-others");

    assertThat(rule(cluster)).isEqualTo("vetoed");
  }

  /** The request is executed either way; a dry run warns that it may not help. */
  @Test
  void fullDiskFailoverReportsRiskUntilOverridden() {
    Decision decision =
        RuleTable.decide(TestCluster.healthy().diskFull().failoverRequested().snapshot());
    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.FAIL_OVER);
    assertThat(OperationBlockers.of(decision))
        .singleElement()
        .returns("no-room", OperationBlocker::override)
        .satisfies(
            operationBlocker -> assertThat(operationBlocker.reason()).contains("free disk space"));

    Decision overriddenDecision =
        RuleTable.decide(TestCluster.healthy().diskFull().failoverRequested("no-room").snapshot());
    assertThat(overriddenDecision.rule()).isEqualTo("ordered");
    assertThat(OperationBlockers.of(overriddenDecision)).isEmpty();
  }

  @Test
  void manualRequestFailsOverPrimaryWithStalledWrites() {
    TestCluster cluster = TestCluster.healthy().withDiagnosis(Kind.WRITES_STALLED);

    assertThat(RuleTable.decide(cluster.failoverRequested().snapshot()).rule())
        .isEqualTo("ordered");
  }

  static Stream<Arguments> hardBlockCases() {
    return Stream.of(
        Arguments.of(
            "failover-running", TestCluster.deadPrimary().withContext(c -> withRunningFailover(c))),
        Arguments.of("competing-primaries", TestCluster.healthy().writes("beta", 1100, 2)),
        Arguments.of(
            "vetoed", TestCluster.deadPrimary().withContext(c -> withLeadership(c, true, false))),
        Arguments.of(
            "vetoed", TestCluster.deadPrimary().withContext(c -> withLeadership(c, false, true))),
        Arguments.of("vetoed", TestCluster.deadPrimary().paused()),
        Arguments.of("vetoed", TestCluster.deadPrimary().maintenance("alpha")),
        Arguments.of("takes-writes", TestCluster.healthy()),
        Arguments.of("commits-stalled", TestCluster.healthy().withDiagnosis(Kind.COMMITS_STALLED)),
        Arguments.of("unknown", TestCluster.deadPrimary().withDiagnosis(Kind.UNKNOWN)),
        Arguments.of("unknown", TestCluster.deadPrimary().withDiagnosis(Kind.TWO_PRIMARIES)),
        Arguments.of(
            "no-candidate", TestCluster.deadPrimary().neverPromote("beta").maintenance("gamma")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("hardBlockCases")
  void nonOverridableGuardsBlockFailoverDespiteOverrides(String rule, TestCluster cluster) {
    TestCluster requestedCluster =
        cluster.failoverRequested(ManualFailoverRequest.OVERRIDABLE_GUARDS.toArray(String[]::new));

    Decision decision = RuleTable.decide(requestedCluster.snapshot());

    assertThat(decision.rule()).isEqualTo(rule);
    assertThat(decision.outcome()).isNotEqualTo(DecisionOutcome.FAIL_OVER);
  }

  @Test
  void requestRejectsUnsupportedOverride() {
    assertThatThrownBy(() -> TestCluster.deadPrimary().failoverRequested("competing-primaries"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("competing-primaries");
  }

  @Test
  void requestedTargetWinsOverHigherPriority() {
    TestCluster cluster =
        TestCluster.deadPrimary().priority("beta", 9).failoverRequestedTo("gamma");

    Decision decision = RuleTable.decide(cluster.snapshot());

    assertThat(decision.rule()).isEqualTo("ordered");
    assertThat(decision.bestCandidate().orElseThrow().node().name()).isEqualTo("gamma");
    assertThat(decision.reason()).contains("gamma is the promotion candidate");
  }

  private static DecisionContext withLeadership(
      DecisionContext c, boolean leading, boolean databaseUp) {
    return new DecisionContext(leading, databaseUp, false, c.sinceStart(), null, null, c.request());
  }

  private static DecisionContext withUptime(DecisionContext c, Duration start) {
    return new DecisionContext(true, true, false, start, null, null, c.request());
  }

  private static DecisionContext withLastFailover(DecisionContext c, Duration age) {
    return new DecisionContext(true, true, false, c.sinceStart(), age, null, c.request());
  }

  private static DecisionContext withMassFailure(DecisionContext c) {
    MassFailure massFailure =
        new MassFailure(3, 9, Duration.ofSeconds(1), "across several regions");
    return new DecisionContext(true, true, false, c.sinceStart(), null, massFailure, c.request());
  }
}
