package org.failoverdashboard.history.domain.playback;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.api.SnapshotPayload;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.history.api.playback.DecisionReplay;
import org.failoverdashboard.history.api.playback.DecisionReplay.Step;
import org.failoverdashboard.history.api.playback.ProfileComparison;
import org.failoverdashboard.history.api.playback.ProfileComparison.ProfileOutcome;
import org.failoverdashboard.history.domain.events.PayloadJson;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.domain.ClusterDiagnoser;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import org.failoverdashboard.regions.domain.PolicyValidator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A primary with one asynchronous standby that is 24 bytes behind when the primary is lost. */
class DecisionReplayerTest {
  private static final Instant START_TIME = Instant.parse("2026-11-24T12:00:00Z");
  private static final long NANOS_PER_MS = 1_000_000;
  private static final Node PRIMARY = node("eu", 1);
  private static final Node STANDBY = node("us", 2);
  private static final Policy LOSS_TOLERANT_POLICY =
      PolicyValidator.apply(PolicyForm.fastest(1_000L, 0L, 0L), Policy.FASTEST);

  private final List<DomainEvent> events = new ArrayList<>();

  @Test
  void replayWithOriginalPolicyReproducesRecordedDecisions() {
    addRefusedSnapshot(0, LOSS_TOLERANT_POLICY);
    addHealthySnapshot(500, LOSS_TOLERANT_POLICY);

    DecisionReplay replay = redecide(PolicyForm.fastest(1_000L, null, null));
    assertThat(replay.steps()).noneMatch(Step::differs);
    assertThat(replay.steps().getFirst().decided().outcome()).isEqualTo(DecisionOutcome.FAIL_OVER);
    assertThat(replay.steps().getFirst().recordedRule()).isEqualTo("primary-dead");
    assertThat(replay.considered()).isEqualTo(2);
  }

  @Test
  void zeroLossPolicyRequiresOperatorAndReportsBytesAtRisk() {
    addRefusedSnapshot(0, LOSS_TOLERANT_POLICY);

    Step step = redecide(PolicyForm.fastest(0L, null, null)).steps().getFirst();
    assertThat(step.differs()).isTrue();
    assertThat(step.at()).isEqualTo(START_TIME);
    assertThat(step.otherwise().outcome()).isEqualTo(DecisionOutcome.REFUSE);
    assertThat(step.otherwise().rule()).isEqualTo("loss-not-allowed");
    assertThat(Objects.requireNonNull(step.otherwise().loss()).bytes()).isEqualTo(24);
  }

  @Test
  void stopsComparingAfterDivergenceUntilIncidentEnds() {
    addRefusedSnapshot(0, LOSS_TOLERANT_POLICY);
    addRefusedSnapshot(100, LOSS_TOLERANT_POLICY);
    addRefusedSnapshot(200, LOSS_TOLERANT_POLICY);
    addHealthySnapshot(1_000, LOSS_TOLERANT_POLICY);
    addRefusedSnapshot(2_000, LOSS_TOLERANT_POLICY);

    DecisionReplay other = redecide(PolicyForm.fastest(0L, null, null));
    assertThat(other.beyond()).isEqualTo(2);
    assertThat(other.steps())
        .extracting(step -> Duration.between(START_TIME, step.at()).toMillis())
        .containsExactly(0L, 1_000L, 2_000L);
  }

  @Test
  void unfinishedIncidentEndsAfterTwoMinutesWithoutEvents() {
    addRefusedSnapshot(0, LOSS_TOLERANT_POLICY);
    addRefusedSnapshot(120_000, LOSS_TOLERANT_POLICY);
    addRefusedSnapshot(240_001, LOSS_TOLERANT_POLICY);

    DecisionReplay other = redecide(PolicyForm.fastest(0L, null, null));
    assertThat(other.beyond()).isEqualTo(1);
    assertThat(other.considered()).isEqualTo(3);
  }

  @Test
  void usesSilenceLimitOfReplayedPolicy() {
    addSilentSnapshot(0, 300, LOSS_TOLERANT_POLICY);
    addSilentSnapshot(400, 700, LOSS_TOLERANT_POLICY);

    DecisionReplay longLimitReplay = redecide(silenceLimitForm(5_000));
    assertThat(longLimitReplay.steps()).hasSize(2);
    assertThat(longLimitReplay.steps().getLast().seen().kind()).isEqualTo(Kind.PRIMARY_DEAD);
    assertThat(longLimitReplay.steps().getLast().otherwiseSeen().kind())
        .isEqualTo(Kind.PRIMARY_SUSPECTED);
    DecisionReplay shortLimitReplay = redecide(silenceLimitForm(250));
    assertThat(shortLimitReplay.steps().getFirst().otherwiseSeen().kind())
        .isEqualTo(Kind.PRIMARY_DEAD);
    assertThat(shortLimitReplay.steps().getFirst().otherwise().votes())
        .containsExactly(new InstanceVote("here", Kind.PRIMARY_DEAD));
  }

  @Test
  void mergesConsecutiveIdenticalSteps() {
    addSilentSnapshot(0, 100, LOSS_TOLERANT_POLICY);
    addSilentSnapshot(100, 200, LOSS_TOLERANT_POLICY);
    addSilentSnapshot(200, 300, LOSS_TOLERANT_POLICY);

    assertThat(redecide(PolicyForm.fastest(0L, null, null)).steps()).hasSize(1);
  }

  @Test
  void countsUnreadableSnapshots() {
    events.add(event(0, "primary-dead", Map.of("nowNanos", "tomorrow")));

    DecisionReplay replay = redecide(PolicyForm.fastest(0L, null, null));
    assertThat(replay.unreadable()).isEqualTo(1);
    assertThat(replay.steps()).isEmpty();
  }

  @Test
  void fastestProfileFailsOverWhereBalancedProfileWaitedForRecovery() {
    Policy policy = policyWithProfile(TimingProfile.BALANCED);
    addSilentSnapshot(0, 100, policy);
    addSilentSnapshot(800, 900, policy);
    addHealthySnapshot(1_500, policy);
    addSilentSnapshot(10_000, 100, policy);
    addHealthySnapshot(10_200, policy);

    assertThat(ProfileReplay.compare(events, true))
        .isEqualTo(
            new ProfileComparison(
                2,
                true,
                List.of(
                    new ProfileOutcome("balanced", 0, 2, 0),
                    new ProfileOutcome("fastest", 1, 1, 0))));
  }

  @Test
  void balancedProfileOutcomeIsUndeterminedAfterFastestProfileFailover() {
    addSilentSnapshot(0, 900, policyWithProfile(TimingProfile.FASTEST));

    assertThat(ProfileReplay.compare(events, true).profiles())
        .containsExactly(
            new ProfileOutcome("balanced", 0, 0, 1), new ProfileOutcome("fastest", 1, 0, 0));
  }

  @Test
  void outcomeIsUndeterminedWhenDelayExpiresBetweenSnapshots() {
    addSilentSnapshot(0, 100, policyWithProfile(TimingProfile.BALANCED));
    addHealthySnapshot(800, policyWithProfile(TimingProfile.BALANCED));

    assertThat(ProfileReplay.compare(events, true).profiles())
        .containsExactly(
            new ProfileOutcome("balanced", 0, 1, 0), new ProfileOutcome("fastest", 0, 0, 1));
  }

  private static Policy policyWithProfile(TimingProfile profile) {
    return profile
        .applyTo(LOSS_TOLERANT_POLICY)
        .with(PolicyField.ON_SILENCE_WITHOUT_QUORUM, "fail_over");
  }

  private DecisionReplay redecide(PolicyForm form) {
    return DecisionReplayer.redecide(
        events,
        recordedPolicy -> PolicyValidator.apply(form, recordedPolicy),
        START_TIME,
        START_TIME.plusSeconds(60),
        true);
  }

  private static PolicyForm silenceLimitForm(long limitMs) {
    return PolicyForm.EMPTY.with(PolicyField.SILENCE_LIMIT_MS, limitMs);
  }

  private void addRefusedSnapshot(long offsetMs, Policy policy) {
    addSnapshot(offsetMs, policy, failedPrimary(FailureKind.REFUSED, 50), standby(false));
  }

  /** So long after the primary's last answer; the standby heard nothing for longer. */
  private void addSilentSnapshot(long offsetMs, long silentMs, Policy policy) {
    addSnapshot(offsetMs, policy, failedPrimary(FailureKind.TIMED_OUT, silentMs), standby(false));
  }

  private void addHealthySnapshot(long offsetMs, Policy policy) {
    addSnapshot(
        offsetMs,
        policy,
        NodeObservations.none(PRIMARY).after(successfulProbe(PRIMARY, 1_024, false, 0)),
        standby(true));
  }

  private void addSnapshot(
      long offsetMs, Policy policy, NodeObservations primary, NodeObservations standby) {
    Cluster cluster =
        new Cluster(
            new ClusterId(new UUID(2, 2)),
            "orders",
            policy,
            List.of(PRIMARY, STANDBY),
            3,
            PRIMARY.id(),
            false,
            1);
    ClusterObservations observations = new ClusterObservations(cluster, List.of(primary, standby));
    Diagnosis diagnosis = ClusterDiagnoser.diagnose(observations, 0);
    DecisionSnapshot snapshot =
        new DecisionSnapshot(
            observations,
            diagnosis,
            List.of(new InstanceVote("here", diagnosis.kind())),
            new DecisionContext(true, true, false, Duration.ofHours(1), null, null, null),
            0);
    events.add(event(offsetMs, RuleTable.decide(snapshot).rule(), SnapshotPayload.of(snapshot)));
  }

  private static DomainEvent event(long offsetMs, String rule, Map<String, Object> snapshot) {
    Map<String, Object> payload =
        Map.of(
            "rule",
            rule,
            "outcome",
            rule.equals("primary-dead") ? "FAIL_OVER" : "WATCH",
            "snapshot",
            snapshot);
    return new DomainEvent(
        new UUID(3, offsetMs),
        DomainEvent.viewStream("orders"),
        "cluster.considered",
        START_TIME.plusMillis(offsetMs),
        Actor.instance("here"),
        null,
        "",
        PayloadJson.read(PayloadJson.write(payload)));
  }

  private static NodeObservations failedPrimary(FailureKind kind, long sinceMs) {
    return NodeObservations.none(PRIMARY)
        .after(successfulProbe(PRIMARY, 1_024, false, sinceMs + 10))
        .after(
            new Observation(
                PRIMARY.id(),
                "here",
                START_TIME,
                -sinceMs * NANOS_PER_MS,
                new ProbeResult.Failed(kind, "gone")));
  }

  /** It streamed a second ago; what it hears now is for the test to say. */
  private static NodeObservations standby(boolean streaming) {
    return NodeObservations.none(STANDBY)
        .after(successfulProbe(STANDBY, 1_000, true, 1_000))
        .after(successfulProbe(STANDBY, 1_000, streaming, 0));
  }

  private static Observation successfulProbe(
      Node node, long position, boolean streaming, long agoMs) {
    boolean primary = node.equals(PRIMARY);
    ServerState.Receiver receiver =
        streaming && !primary
            ? new ServerState.Receiver("streaming", "eu", 5432, 7, Duration.ZERO, START_TIME)
            : null;
    return new Observation(
        node.id(),
        "here",
        START_TIME,
        -agoMs * NANOS_PER_MS,
        new ProbeResult.Answered(state(primary, position, receiver)));
  }

  private static ServerState state(
      boolean primary, long position, ServerState.@Nullable Receiver receiver) {
    return new ServerState(
        !primary,
        7,
        new Lsn(position),
        new Lsn(position),
        receiver,
        List.of(),
        false,
        "",
        "on",
        false,
        true,
        "4711",
        180_000,
        START_TIME,
        START_TIME,
        Duration.ofMillis(1),
        null,
        null,
        null,
        null);
  }

  private static Node node(String name, int number) {
    return NodeFixtures.node(new UUID(1, number), name, name, new HostPort(name, 5432));
  }
}
