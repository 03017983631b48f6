package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.core.domain.RuleTableTest.rule;
import static org.failoverdashboard.core.domain.RuleTableTest.running;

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
  static Stream<Arguments> guards() {
    return Stream.of(
        Arguments.of("paused", TestCluster.dead().paused()),
        Arguments.of("automatic-failover-off", TestCluster.dead().automaticFailover(false)),
        Arguments.of("primary-in-maintenance", TestCluster.dead().maintenance("alpha")),
        Arguments.of("not-leading", TestCluster.dead().circumstances(c -> led(c, false, true))),
        Arguments.of(
            "control-database-down", TestCluster.dead().circumstances(c -> led(c, true, false))),
        Arguments.of(
            "warm-up", TestCluster.dead().circumstances(c -> since(c, Duration.ofMillis(4_999)))),
        Arguments.of(
            "cool-down", TestCluster.dead().circumstances(c -> last(c, Duration.ofMillis(59_999)))),
        Arguments.of("not-enough-observers", TestCluster.dead().observersRequired(2)),
        Arguments.of(
            "storm-brake", TestCluster.dead().circumstances(GuardsAndOverridesTest::stormy)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("guards")
  void eachGuardBlocksFailoverAndNamesItsOverride(String guard, TestCluster cluster) {
    Decision decision = cluster.snapshot().decide();

    assertThat(decision.rule()).isEqualTo("vetoed");
    assertThat(decision.vetoes()).extracting(GuardVeto::guard).containsExactly(guard);
    assertThat(decision.vetoes()).allSatisfy(veto -> assertThat(veto.override()).isNotBlank());
    assertThat(decision.reason()).isEqualTo(decision.vetoes().getFirst().reason());
  }

  static Stream<TestCluster> justAllowed() {
    return Stream.of(
        TestCluster.dead().circumstances(c -> since(c, Duration.ofSeconds(5))),
        TestCluster.dead().circumstances(c -> last(c, Duration.ofSeconds(60))),
        TestCluster.dead()
            .observersRequired(2)
            .votes(new InstanceVote("there", Kind.PRIMARY_DEAD)));
  }

  @ParameterizedTest
  @MethodSource("justAllowed")
  void guardPassesExactlyAtItsLimit(TestCluster cluster) {
    assertThat(cluster.snapshot().decide().outcome()).isEqualTo(DecisionOutcome.FAIL_OVER);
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
        TestCluster.dead().observersRequired(2).votes(new InstanceVote("there", kind));

    assertThat(cluster.snapshot().decide().rule()).isEqualTo("vetoed");
  }

  @ParameterizedTest
  @EnumSource(
      value = Kind.class,
      names = {"HEALTHY", "DEGRADED", "COMMITS_STALLED", "WRITES_STALLED", "PRIMARY_REJECTING"})
  void reasonNamesInstancesThatCanAndCannotReachPrimary(Kind kind) {
    TestCluster cluster = TestCluster.dead().votes(new InstanceVote("there", kind));

    Decision decision = cluster.snapshot().decide();

    assertThat(decision.rule()).isEqualTo("seen-by-others");
    assertThat(decision.reason())
        .contains("still responds to instance there", "its connection to instance here");
  }

  @Test
  void otherVotesAreIgnoredWhilePrimaryIsHealthy() {
    TestCluster cluster = TestCluster.healthy().votes(new InstanceVote("there", Kind.HEALTHY));

    assertThat(cluster.snapshot().decide().rule()).isEqualTo("healthy");
  }

  static Stream<Arguments> liftable() {
    return Stream.of(
        Arguments.of("cool-down", TestCluster.dead().circumstances(c -> last(c, Duration.ZERO))),
        Arguments.of("warm-up", TestCluster.dead().circumstances(c -> since(c, Duration.ZERO))),
        Arguments.of(
            "storm-brake", TestCluster.dead().circumstances(GuardsAndOverridesTest::stormy)),
        Arguments.of("not-enough-observers", TestCluster.dead().observersRequired(2)),
        Arguments.of(
            "seen-by-others", TestCluster.dead().votes(new InstanceVote("there", Kind.HEALTHY))),
        Arguments.of("loss-not-allowed", TestCluster.dead().refuses("gamma")),
        Arguments.of("silent-without-quorum", TestCluster.silent("").maxLossBytes(1 << 20)),
        Arguments.of("not-proved", TestCluster.dead().fails("alpha", FailureKind.CONNECTION_LOST)),
        Arguments.of("not-proved", TestCluster.dead().fails("alpha", FailureKind.AUTHENTICATION)),
        Arguments.of("not-proved", TestCluster.healthy().readOnly("alpha", 1000, 1)),
        Arguments.of("not-proved", TestCluster.healthy().refusesForLong("alpha")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("liftable")
  void requestOverridesOnlyNamedGuards(String lifted, TestCluster cluster) {
    assertThat(cluster.ordered().snapshot().decide().outcome())
        .as("a request without overrides")
        .isNotEqualTo(DecisionOutcome.FAIL_OVER);

    Decision decision = cluster.ordered(lifted).snapshot().decide();

    assertThat(decision.rule()).isEqualTo("ordered");
    assertThat(decision.reason()).contains("requested by ops: because I say so");
  }

  @Test
  void decisionListsOverriddenVetoes() {
    TestCluster cluster =
        TestCluster.dead().circumstances(c -> last(c, Duration.ZERO)).ordered("cool-down");

    Decision decision = cluster.snapshot().decide();

    assertThat(decision.vetoes()).isEmpty();
    assertThat(decision.lifted()).extracting(GuardVeto::guard).containsExactly("cool-down");
  }

  @Test
  void manualRequestWorksWhenAutomaticFailoverIsOff() {
    TestCluster cluster = TestCluster.dead().automaticFailover(false);

    assertThat(cluster.ordered().snapshot().decide().rule()).isEqualTo("ordered");
  }

  @Test
  void stalledWritesRequireSameVotesAsDeadPrimary() {
    TestCluster cluster =
        TestCluster.healthy()
            .diagnosed(Kind.WRITES_STALLED)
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
        TestCluster.dead()
            .observersRequired(2)
            .votes(new InstanceVote("there", Kind.WRITES_STALLED))
            .ordered("seen-by-others");

    assertThat(rule(cluster)).isEqualTo("vetoed");
  }

  /** The request is executed either way; a dry run warns that it may not help. */
  @Test
  void fullDiskFailoverReportsRiskUntilOverridden() {
    Decision decision = TestCluster.healthy().lacksRoom().ordered().snapshot().decide();
    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.FAIL_OVER);
    assertThat(decision.obstacles())
        .singleElement()
        .returns("no-room", OperationBlocker::lift)
        .satisfies(
            operationBlocker -> assertThat(operationBlocker.reason()).contains("free disk space"));

    Decision named = TestCluster.healthy().lacksRoom().ordered("no-room").snapshot().decide();
    assertThat(named.rule()).isEqualTo("ordered");
    assertThat(named.obstacles()).isEmpty();
  }

  @Test
  void manualRequestFailsOverPrimaryWithStalledWrites() {
    TestCluster cluster = TestCluster.healthy().diagnosed(Kind.WRITES_STALLED);

    assertThat(cluster.ordered().snapshot().decide().rule()).isEqualTo("ordered");
  }

  static Stream<Arguments> neverLifted() {
    return Stream.of(
        Arguments.of("failover-running", TestCluster.dead().circumstances(c -> running(c))),
        Arguments.of("competing-primaries", TestCluster.healthy().writes("beta", 1100, 2)),
        Arguments.of("vetoed", TestCluster.dead().circumstances(c -> led(c, true, false))),
        Arguments.of("vetoed", TestCluster.dead().circumstances(c -> led(c, false, true))),
        Arguments.of("vetoed", TestCluster.dead().paused()),
        Arguments.of("vetoed", TestCluster.dead().maintenance("alpha")),
        Arguments.of("takes-writes", TestCluster.healthy()),
        Arguments.of("commits-stalled", TestCluster.healthy().diagnosed(Kind.COMMITS_STALLED)),
        Arguments.of("unknown", TestCluster.dead().diagnosed(Kind.UNKNOWN)),
        Arguments.of("unknown", TestCluster.dead().diagnosed(Kind.TWO_PRIMARIES)),
        Arguments.of("no-candidate", TestCluster.dead().neverPromote("beta").maintenance("gamma")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("neverLifted")
  void hardBlocksIgnoreAllOverrides(String rule, TestCluster cluster) {
    TestCluster ordered = cluster.ordered(ManualFailoverRequest.OVERRIDABLE.toArray(String[]::new));

    Decision decision = ordered.snapshot().decide();

    assertThat(decision.rule()).isEqualTo(rule);
    assertThat(decision.outcome()).isNotEqualTo(DecisionOutcome.FAIL_OVER);
  }

  @Test
  void requestRejectsUnsupportedOverride() {
    assertThatThrownBy(() -> TestCluster.dead().ordered("competing-primaries"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("competing-primaries");
  }

  @Test
  void requestedTargetWinsOverHigherPriority() {
    TestCluster cluster = TestCluster.dead().priority("beta", 9).orderedFor("gamma");

    Decision decision = cluster.snapshot().decide();

    assertThat(decision.rule()).isEqualTo("ordered");
    assertThat(decision.bestCandidate().orElseThrow().node().name()).isEqualTo("gamma");
    assertThat(decision.reason()).contains("gamma is the promotion candidate");
  }

  private static DecisionContext led(DecisionContext c, boolean leading, boolean up) {
    return new DecisionContext(leading, up, false, c.sinceStart(), null, null, c.order());
  }

  private static DecisionContext since(DecisionContext c, Duration start) {
    return new DecisionContext(true, true, false, start, null, null, c.order());
  }

  private static DecisionContext last(DecisionContext c, Duration ago) {
    return new DecisionContext(true, true, false, c.sinceStart(), ago, null, c.order());
  }

  private static DecisionContext stormy(DecisionContext c) {
    MassFailure massFailure =
        new MassFailure(3, 9, Duration.ofSeconds(1), "across several regions");
    return new DecisionContext(true, true, false, c.sinceStart(), null, massFailure, c.order());
  }
}
