package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.HookStatus;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests each failover rule, and which node it promotes or fences. */
final class RuleTableTest {
  private static final String GUARD_FENCE =
      "\"failover-dashboard: nobody, guard, instead of ANY 1 (beta, gamma)\"";

  static Stream<Arguments> cases() {
    return Stream.of(
        Arguments.of(
            "primary-dead",
            DecisionOutcome.FAIL_OVER,
            TestCluster.silentPrimary("")
                .maxLossBytes(1 << 20)
                .withHookStatus(new HookStatus(true, true, null, null, List.of()))),
        Arguments.of(
            "silent-without-quorum",
            DecisionOutcome.REFUSE,
            TestCluster.silentPrimary("")
                .maxLossBytes(1 << 20)
                .withHookStatus(new HookStatus(true, true, "failed", null, List.of()))),
        Arguments.of(
            "hook-vetoed",
            DecisionOutcome.REFUSE,
            TestCluster.deadPrimary()
                .withHookStatus(new HookStatus(false, false, null, "failed", List.of()))),
        Arguments.of("healthy", DecisionOutcome.NOTHING, TestCluster.healthy()),
        Arguments.of("degraded", DecisionOutcome.WATCH, TestCluster.healthy().refuses("gamma")),
        Arguments.of(
            "failover-running",
            DecisionOutcome.WATCH,
            TestCluster.deadPrimary().withContext(c -> withRunningFailover(c))),
        Arguments.of(
            "stray-primary", DecisionOutcome.FENCE, TestCluster.healthy().writes("beta", 1100, 1)),
        Arguments.of(
            "competing-primaries",
            DecisionOutcome.REFUSE,
            TestCluster.healthy().writes("beta", 1100, 1).paused()),
        Arguments.of(
            "competing-primaries",
            DecisionOutcome.REFUSE,
            TestCluster.healthy().foreignPrimary("beta", 1100, 1)),
        Arguments.of(
            "stray-left-alone",
            DecisionOutcome.REFUSE,
            TestCluster.healthy().writes("alpha", 1100, 2).foreignPrimary("beta", 1100, 1)),
        Arguments.of(
            "no-primary",
            DecisionOutcome.REFUSE,
            TestCluster.healthy().receivesNothing("alpha", 1000, 2).writes("beta", 1100, 2)),
        Arguments.of(
            "competing-primaries",
            DecisionOutcome.REFUSE,
            TestCluster.healthy().writes("beta", 1100, 2)),
        Arguments.of(
            "stray-primary",
            DecisionOutcome.FENCE,
            TestCluster.healthy().writes("alpha", 1100, 2).writes("beta", 1100, 1)),
        Arguments.of(
            "stray-left-alone",
            DecisionOutcome.REFUSE,
            TestCluster.healthy().writes("alpha", 1100, 2).writes("beta", 1100, 1).paused()),
        Arguments.of(
            "stray-left-alone",
            DecisionOutcome.REFUSE,
            TestCluster.healthy()
                .writes("alpha", 1100, 2)
                .writes("beta", 1100, 1)
                .maintenance("beta")),
        Arguments.of(
            "no-primary", DecisionOutcome.REFUSE, TestCluster.healthy().withPrimary(null).paused()),
        Arguments.of(
            "promoted-while-paused",
            DecisionOutcome.WATCH,
            TestCluster.deadPrimary().writes("beta", 1100, 2).paused()),
        Arguments.of(
            "successor-silent",
            DecisionOutcome.REFUSE,
            TestCluster.healthy()
                .writes("beta", 1100, 2)
                .refusesFor("beta", Duration.ofMinutes(1))
                .writes("alpha", 1200)
                .succeededBy("beta")),
        Arguments.of("promoted-by-hand", DecisionOutcome.REFUSE, promotedTooEarly()),
        Arguments.of("primary-dead", DecisionOutcome.FAIL_OVER, withRestoredCopy()),
        Arguments.of(
            "unfenced-primary",
            DecisionOutcome.REFUSE,
            TestCluster.healthy()
                .writes("alpha", 1100, 2)
                .writes("beta", 1100, 1)
                .unfenced("beta")),
        Arguments.of(
            "unfenced-primary",
            DecisionOutcome.REFUSE,
            TestCluster.healthy()
                .writes("beta", 1100, 1)
                .fails("beta", FailureKind.AUTHENTICATION)
                .writes("alpha", 1100, 2)),
        Arguments.of(
            "first-primary", DecisionOutcome.ADOPT, TestCluster.healthy().withPrimary(null)),
        Arguments.of(
            "follows-elsewhere",
            DecisionOutcome.NOTHING,
            new TestCluster()
                .withPrimary(null)
                .streams("alpha", 1000, 1, "elsewhere")
                .streams("beta", 1000)
                .streams("gamma", 1000)),
        Arguments.of(
            "promoted-elsewhere",
            DecisionOutcome.ADOPT,
            TestCluster.deadPrimary().writes("beta", 1100, 2)),
        Arguments.of(
            "no-primary",
            DecisionOutcome.REFUSE,
            TestCluster.healthy().receivesNothing("alpha", 1000)),
        Arguments.of(
            "no-primary", DecisionOutcome.REFUSE, TestCluster.healthy().readOnly("alpha", 1000, 1)),
        Arguments.of("guard-fence", DecisionOutcome.RELEASE, guardedCluster()),
        Arguments.of("guard-fence", DecisionOutcome.RELEASE, guardedCluster().paused()),
        Arguments.of("guard-fence", DecisionOutcome.RELEASE, guardedCluster().refuses("beta")),
        Arguments.of(
            "no-primary",
            DecisionOutcome.REFUSE,
            guardedCluster().readOnly("beta", 1100, 2).paused()),
        Arguments.of(
            "stray-primary",
            DecisionOutcome.FENCE,
            new TestCluster()
                .withPrimary("beta")
                .writes("beta", 1100, 2)
                .streams("gamma", 1100, 2, "beta")
                .standbyNames(GUARD_FENCE)
                .readOnly("alpha", 1000, 1)),
        Arguments.of("quiesce-left", DecisionOutcome.RELEASE, quiescedCluster()),
        Arguments.of("no-primary", DecisionOutcome.REFUSE, quiescedCluster().paused()),
        Arguments.of("no-primary", DecisionOutcome.REFUSE, quiescedCluster().maintenance("alpha")),
        Arguments.of(
            "promoted-by-hand",
            DecisionOutcome.REFUSE,
            quiescedCluster()
                .streams("beta", 900)
                .writes("beta", 950, 2)
                .readOnly("alpha", 1000, 1)),
        Arguments.of(
            "no-primary",
            DecisionOutcome.REFUSE,
            quiescedCluster()
                .streams("beta", 900)
                .writes("beta", 950, 2)
                .readOnly("alpha", 1000, 1)
                .refuses("beta")),
        Arguments.of(
            "promoted-by-hand",
            DecisionOutcome.REFUSE,
            quiescedCluster()
                .streams("beta", 900)
                .writes("beta", 950, 2)
                .readOnly("alpha", 1000, 1)
                .refuses("beta")
                .restarted("beta")
                .writes("beta", 950, 2)
                .readOnly("alpha", 1000, 1)),
        Arguments.of(
            "primary-rejecting",
            DecisionOutcome.WATCH,
            TestCluster.deadPrimary().fails("alpha", FailureKind.TOO_MANY_CONNECTIONS)),
        Arguments.of(
            "primary-unreachable",
            DecisionOutcome.WATCH,
            TestCluster.healthy()
                .refusesPastSilenceLimit("alpha")
                .streams("beta", 1000)
                .streams("gamma", 1000)),
        Arguments.of(
            "primary-suspected",
            DecisionOutcome.ASK_WITNESSES,
            TestCluster.deadPrimary().fails("alpha", FailureKind.CONNECTION_LOST)),
        Arguments.of(
            "left-cut",
            DecisionOutcome.ASK_WITNESSES,
            TestCluster.leftDetached().detached("gamma", 1000)),
        Arguments.of(
            "left-cut-in-part",
            DecisionOutcome.REFUSE,
            TestCluster.leftDetached().refuses("gamma")),
        Arguments.of(
            "left-cut-in-part",
            DecisionOutcome.REFUSE,
            TestCluster.leftDetached().detached("gamma", 1000).maintenance("gamma")),
        Arguments.of(
            "primary-suspected",
            DecisionOutcome.ASK_WITNESSES,
            TestCluster.leftDetached().detached("gamma", 1000).paused()),
        Arguments.of(
            "failover-running",
            DecisionOutcome.WATCH,
            TestCluster.leftDetached().failoverRunning()),
        Arguments.of(
            "takes-writes", DecisionOutcome.REFUSE, TestCluster.healthy().failoverRequested()),
        Arguments.of(
            "takes-writes",
            DecisionOutcome.REFUSE,
            TestCluster.healthy().refuses("gamma").failoverRequested()),
        Arguments.of(
            "commits-stalled",
            DecisionOutcome.WATCH,
            TestCluster.healthy().withDiagnosis(Kind.COMMITS_STALLED).failoverRequested()),
        Arguments.of(
            "commits-stalled",
            DecisionOutcome.WATCH,
            TestCluster.healthy().withDiagnosis(Kind.COMMITS_STALLED)),
        Arguments.of(
            "commits-stalled",
            DecisionOutcome.WATCH,
            TestCluster.healthy()
                .withDiagnosis(Kind.COMMITS_STALLED)
                .onWritesStalled(FailureResponse.FAIL_OVER)),
        Arguments.of(
            "writes-stalled",
            DecisionOutcome.WATCH,
            TestCluster.healthy().withDiagnosis(Kind.WRITES_STALLED)),
        Arguments.of(
            "writes-given-up",
            DecisionOutcome.FAIL_OVER,
            TestCluster.healthy()
                .withDiagnosis(Kind.WRITES_STALLED)
                .onWritesStalled(FailureResponse.FAIL_OVER)),
        Arguments.of(
            "seen-by-others",
            DecisionOutcome.WATCH,
            TestCluster.deadPrimary().votes(new InstanceVote("there", Kind.HEALTHY))),
        Arguments.of(
            "competing-histories",
            DecisionOutcome.REFUSE,
            TestCluster.deadPrimary().receivesNothing("gamma", 900, 2)),
        Arguments.of(
            "silent-without-quorum",
            DecisionOutcome.REFUSE,
            TestCluster.silentPrimary("").maxLossBytes(1 << 20)),
        Arguments.of(
            "silent-without-quorum",
            DecisionOutcome.REFUSE,
            TestCluster.silentPrimary("ANY 1 (beta, gamma)", "ROLE app")),
        Arguments.of(
            "ordered", DecisionOutcome.FAIL_OVER, TestCluster.deadPrimary().failoverRequested()),
        Arguments.of(
            "ordered-without-room",
            DecisionOutcome.FAIL_OVER,
            TestCluster.healthy().diskFull().failoverRequested()),
        Arguments.of("vetoed", DecisionOutcome.REFUSE, TestCluster.deadPrimary().paused()),
        Arguments.of(
            "needs-approval",
            DecisionOutcome.REFUSE,
            TestCluster.deadPrimary().neverPromote("beta").manual("gamma")),
        Arguments.of(
            "approval-unknown",
            DecisionOutcome.REFUSE,
            guardedCluster().withNode("delta").manual("delta").refuses("delta")),
        Arguments.of(
            "guard-fence",
            DecisionOutcome.RELEASE,
            guardedCluster()
                .withNode("delta")
                .manual("delta")
                .refuses("delta")
                .maintenance("delta")),
        Arguments.of(
            "guard-fence",
            DecisionOutcome.RELEASE,
            guardedCluster().manual("beta").refuses("beta")),
        Arguments.of(
            "no-candidate",
            DecisionOutcome.REFUSE,
            TestCluster.deadPrimary().neverPromote("beta").neverPromote("gamma")),
        Arguments.of(
            "loss-not-allowed", DecisionOutcome.REFUSE, TestCluster.deadPrimary().refuses("gamma")),
        Arguments.of("primary-dead", DecisionOutcome.FAIL_OVER, TestCluster.deadPrimary()),
        Arguments.of("unknown", DecisionOutcome.WATCH, new TestCluster()));
  }

  private static TestCluster guardedCluster() {
    return TestCluster.deadPrimary("ANY 1 (beta, gamma)")
        .standbyNames(GUARD_FENCE)
        .readOnly("alpha", 1000, 1);
  }

  @Test
  void primaryThatFailsBehindItsGuardFenceIsReplaced() {
    TestCluster cluster =
        guardedCluster()
            .streams("beta", 1000)
            .streams("gamma", 1000)
            .refuses("alpha")
            .receivesNothing("beta", 1000)
            .receivesNothing("gamma", 1000);

    assertThat(rule(cluster)).isEqualTo("primary-dead");
  }

  private static TestCluster quiescedCluster() {
    String fenceValue = FencingStandbyNames.encode("ANY 1 (alpha, beta, gamma)", 7);
    return TestCluster.healthy().standbyNames(fenceValue).readOnly("alpha", 1000, 1);
  }

  /** Beta was promoted manually after alpha failed, although it lacks alpha's last WAL. */
  private static TestCluster promotedTooEarly() {
    return new TestCluster()
        .writes("alpha", 1000)
        .streams("beta", 900)
        .streams("gamma", 1000)
        .refuses("alpha")
        .receivesNothing("beta", 900)
        .receivesNothing("gamma", 1000)
        .writes("beta", 910, 2)
        .withHistory("alpha", 1, "")
        .withHistory("beta", 2, "1\t0/384\tno recovery target specified");
  }

  /** Gamma was restored to an older state and accepts writes; then alpha fails. */
  private static TestCluster withRestoredCopy() {
    return new TestCluster()
        .maxLossBytes(1 << 20)
        .streams("beta", 500)
        .receivesNothing("gamma", 500)
        .writes("gamma", 510, 2)
        .writes("alpha", 1000)
        .streams("beta", 1000)
        .refuses("alpha")
        .receivesNothing("beta", 1000);
  }

  @Test
  void restoredCopyIsNotAdoptedAndDoesNotBlockFailover() {
    Decision decision = RuleTable.decide(withRestoredCopy().snapshot());

    assertThat(decision.bestCandidate().orElseThrow().node().name()).isEqualTo("beta");
    assertThat(decision.reason())
        .contains("gamma accepts writes, but lacks WAL that another standby received");
  }

  @Test
  void reasonGivesDivergencePointAndRemedy() {
    assertThat(RuleTable.decide(promotedTooEarly().snapshot()).reason())
        .contains(
            "beta accepts writes, and its history diverges from alpha's on timeline 1 at 0/00000384,"
                + " last seen at 0/000003E8",
            "adopt the node");
  }

  @Test
  void overriddenFailoverToExplicitTargetProceedsDespiteManualPromotion() {
    TestCluster cluster =
        promotedTooEarly().failoverRequestedTo("gamma", "competing-histories", "loss-not-allowed");

    assertThat(rule(cluster)).isEqualTo("ordered");
  }

  /** As after a restored control database: both are on one timeline. */
  @Test
  void adoptsWriterThatPublishedPrimaryReplicatesFrom() {
    TestCluster cluster =
        new TestCluster()
            .writes("beta", 2000, 2)
            .streams("alpha", 2000, 2, "beta")
            .streams("gamma", 2000, 2, "beta");

    Decision decision = RuleTable.decide(cluster.snapshot());

    assertThat(decision.rule()).isEqualTo("promoted-elsewhere");
    assertThat(decision.subject()).isEqualTo(cluster.node("beta").id());
    assertThat(rule(cluster.paused())).isEqualTo("promoted-while-paused");
  }

  @Test
  void unfencedFormerPrimaryDoesNotBlockNextFailover() {
    TestCluster cluster =
        new TestCluster()
            .withPrimary("beta")
            .standbyNames("ANY 1 (gamma)")
            .writes("alpha", 1100, 1)
            .writes("beta", 1100, 2)
            .streams("gamma", 1100, 2, "beta")
            .refuses("beta")
            .receivesNothing("gamma", 1100, 2);
    assertThat(rule(cluster)).isEqualTo("stray-primary");

    assertThat(rule(cluster.unfenced("alpha"))).isEqualTo("primary-dead");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("cases")
  void eachRuleMatchesItsScenario(String rule, DecisionOutcome outcome, TestCluster cluster) {
    Decision decision = RuleTable.decide(cluster.snapshot());

    assertThat(decision.rule()).isEqualTo(rule);
    assertThat(decision.outcome()).isEqualTo(outcome);
    assertThat(decision.reason()).isNotBlank();
  }

  @Test
  void everyRuleHasScenario() {
    List<String> testedRules =
        cases().map(arguments -> (String) arguments.get()[0]).distinct().toList();

    assertThat(testedRules)
        .containsExactlyInAnyOrderElementsOf(
            RuleTable.RULES.stream().map(RuleTable.Rule::id).toList());
  }

  @Test
  void unresponsivePrimaryIsReplacedWithQuorumOrIfPolicyAllows() {
    assertThat(rule(TestCluster.silentPrimary("ANY 1 (beta, gamma)"))).isEqualTo("primary-dead");
    assertThat(
            rule(
                TestCluster.silentPrimary("")
                    .maxLossBytes(1 << 20)
                    .onSilenceWithoutQuorum(FailureResponse.FAIL_OVER)))
        .isEqualTo("primary-dead");
  }

  @Test
  void stalledPrimaryWithoutQuorumIsNotFailedOver() {
    TestCluster cluster =
        TestCluster.healthy()
            .withDiagnosis(Kind.WRITES_STALLED)
            .onWritesStalled(FailureResponse.FAIL_OVER)
            .standbyNames("")
            .writes("alpha", 1000)
            .maxLossBytes(1 << 20);

    assertThat(rule(cluster)).isEqualTo("silent-without-quorum");
  }

  @Test
  void stoppedPrimaryIsReplacedWithoutQuorumWhenLossIsAllowed() {
    TestCluster cluster = TestCluster.deadPrimary().refuses("gamma").maxLossBytes(1);

    assertThat(rule(cluster)).isEqualTo("primary-dead");
  }

  /** For example, beta was rebuilt from an older backup, and gamma never had the rest. */
  @Test
  void standbyThatLostConfirmedWalDoesNotRuleOutLoss() {
    TestCluster cluster =
        new TestCluster()
            .previouslySentTo("alpha", "beta")
            .streams("beta", 1000)
            .streams("gamma", 900)
            .refuses("alpha")
            .receivesNothing("beta", 900)
            .receivesNothing("gamma", 900);

    assertThat(rule(cluster)).isEqualTo("loss-not-allowed");
  }

  @Test
  void primaryNeverSeenIsNotReplaced() {
    TestCluster cluster =
        new TestCluster()
            .refuses("alpha")
            .receivesNothing("beta", 1000)
            .receivesNothing("gamma", 1000);
    assertThat(rule(cluster)).as("standbys never seen streaming").isEqualTo("primary-suspected");

    Decision decision = RuleTable.decide(cluster.withDiagnosis(Kind.PRIMARY_DEAD).snapshot());

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.REFUSE);
    assertThat(decision.vetoes())
        .extracting(GuardVeto::guard)
        .containsExactly("primary-never-seen");
  }

  @Test
  void standbyWithOtherSystemIdentifierIsIgnored() {
    TestCluster cluster = TestCluster.deadPrimary().foreignStandby("beta", 5000);

    assertThat(RuleTable.decide(cluster.snapshot()).rule()).isEqualTo("loss-not-allowed");
  }

  @Test
  void writableNodeInMaintenanceDoesNotBlockFailover() {
    TestCluster cluster =
        new TestCluster()
            .standbyNames("ANY 1 (gamma)")
            .writes("alpha", 1000, 2)
            .refuses("alpha")
            .receivesNothing("gamma", 1000, 2)
            .writes("beta", 1100, 1)
            .maintenance("beta")
            .withDiagnosis(Kind.PRIMARY_DEAD);

    assertThat(rule(cluster)).isEqualTo("primary-dead");
  }

  @Test
  void failoverReasonDistinguishesShutdownFromCrash() {
    assertThat(
            RuleTable.decide(TestCluster.deadPrimary().shutDownLongAgo("alpha").snapshot())
                .reason())
        .contains("shut down normally", "is the promotion candidate");
    assertThat(RuleTable.decide(TestCluster.deadPrimary().snapshot()).reason())
        .doesNotContain("shut down");
  }

  @Test
  void reasonListsIneligibleStandbys() {
    TestCluster cluster = TestCluster.deadPrimary().neverPromote("beta");

    assertThat(RuleTable.decide(cluster.snapshot()).reason())
        .contains("gamma is the promotion candidate", "beta is marked never to be promoted");
    TestCluster maintenanceCluster = TestCluster.deadPrimary().maintenance("beta").maxLossBytes(1);
    assertThat(RuleTable.decide(maintenanceCluster.snapshot()).reason())
        .contains("gamma is the promotion candidate", "beta is in maintenance");
  }

  /** It is not detached, so its final position is unknown. */
  @Test
  void standbyInMaintenanceDoesNotRuleOutLoss() {
    assertThat(rule(TestCluster.deadPrimary().maintenance("gamma"))).isEqualTo("loss-not-allowed");
  }

  @Test
  void standbyWithPausedReplayIsNotPromoted() {
    TestCluster cluster = TestCluster.deadPrimary().replayPaused("beta", 1000);

    Decision decision = RuleTable.decide(cluster.snapshot());

    assertThat(decision.bestCandidate().orElseThrow().node().name()).isEqualTo("gamma");
  }

  @Test
  void returningFormerPrimaryIsFencedDuringFailover() {
    TestCluster cluster =
        TestCluster.healthy()
            .writes("alpha", 1100, 2)
            .writes("beta", 1100, 1)
            .withContext(c -> withRunningFailover(c));

    assertThat(rule(cluster)).isEqualTo("stray-primary");
  }

  @Test
  void fencesWritableNodeThatIsNotPublishedPrimary() {
    TestCluster cluster = TestCluster.healthy().writes("alpha", 1100, 2).writes("beta", 1100, 1);

    assertThat(RuleTable.decide(cluster.snapshot()).subject()).isEqualTo(cluster.node("beta").id());
  }

  /** Beta failed during its promotion, and the next candidate was promoted and published. */
  @Test
  void keepsPublishedPrimaryWhenSecondWriterSharesItsTimeline() {
    TestCluster cluster = TestCluster.healthy().writes("alpha", 1100, 2).writes("beta", 1100, 2);

    Decision decision = RuleTable.decide(cluster.snapshot());

    assertThat(decision.rule()).isEqualTo("stray-primary");
    assertThat(decision.subject()).isEqualTo(cluster.node("beta").id());
  }

  @Test
  void reasonExplainsWhyWriterIsNotFenced() {
    TestCluster cluster = TestCluster.healthy().writes("alpha", 1100, 2);

    assertThat(RuleTable.decide(cluster.foreignPrimary("beta", 1100, 1).snapshot()).reason())
        .isEqualTo(
            "beta returned as a primary and is not fenced: it has a different system"
                + " identifier");
    assertThat(
            RuleTable.decide(cluster.writes("beta", 1100, 1).maintenance("beta").snapshot())
                .reason())
        .endsWith("it is in maintenance");
    assertThat(RuleTable.decide(cluster.paused().snapshot()).reason())
        .endsWith("the cluster is paused");
  }

  @Test
  void predictsFailoverCandidateForHealthyCluster() {
    Decision decision = RuleTable.decide(TestCluster.healthy().snapshot().ifPrimaryDied());

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.FAIL_OVER);
    assertThat(decision.bestCandidate().orElseThrow().node().name()).isEqualTo("beta");
  }

  static String rule(TestCluster cluster) {
    return RuleTable.decide(cluster.snapshot()).rule();
  }

  static DecisionContext withRunningFailover(DecisionContext c) {
    return new DecisionContext(
        c.leading(), c.controlDatabaseUp(), true, c.sinceStart(), null, null, c.request());
  }
}
