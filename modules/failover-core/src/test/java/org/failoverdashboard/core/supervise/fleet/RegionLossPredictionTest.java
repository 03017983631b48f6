package org.failoverdashboard.core.supervise.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.common.GroupStatus.GroupMemberRole;
import org.failoverdashboard.common.GroupStatus.GroupMemberStatus;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.InstallationLayout;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.api.Site;
import org.failoverdashboard.core.domain.RegionFailure;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory.KnownInstance;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegionLossPredictionTest {
  private static final String LOST = "region-alpha";

  private final SupervisorFixture fixture =
      new SupervisorFixture(TestCluster.healthy().observersRequired(2));
  private final SnapshotFactory snapshots = fixture.snapshotFactory();

  @ParameterizedTest
  @CsvSource({"here, other", "other, here"})
  void instanceInTheRegionNeitherVotesNorIsAwaited(String inside, String outside) {
    snapshots.instances(
        List.of(new KnownInstance(inside, LOST, false), new KnownInstance(outside, "b", false)));

    assertThat(predict().votes()).extracting(InstanceVote::instance).containsExactly(outside);
    assertThat(predict().outcome()).isEqualTo(DecisionOutcome.FAIL_OVER);
  }

  @Test
  void onlyInstanceIsLostWithItsRegion() {
    snapshots.instances(List.of(new KnownInstance("here", LOST, false)));

    assertThat(predict().reason()).contains("0 of 1 required instances");
  }

  @Test
  void stoppedInstanceElsewhereIsStillRequired() {
    snapshots.instances(
        List.of(new KnownInstance("here", "b", false), new KnownInstance("other", "c", true)));

    assertThat(predict().reason()).contains("1 of 2 required instances");
  }

  @ParameterizedTest
  @CsvSource({
    "1, true, true, FAIL_OVER",
    "1, false, true, REFUSE",
    "2, true, true, REFUSE",
    "0, false, true, FAIL_OVER",
    "0, false, false, REFUSE"
  })
  void failoverNeedsTheGroupsMajority(
      int membersThere, boolean dispensable, boolean available, DecisionOutcome expected) {
    List<GroupMemberStatus> members =
        IntStream.range(0, 3)
            .mapToObj(i ->
                new GroupMemberStatus(
                    "m" + i,
                    i < membersThere ? LOST : "r" + i,
                    "",
                    GroupMemberRole.STANDBY,
                    true,
                    null,
                    "",
                    "",
                    dispensable,
                    List.of(),
                    null,
                    null))
            .toList();
    var group =
        new GroupStatus(Instant.EPOCH, dispensable, "", List.of(), 1, 15, members, available);
    snapshots.locateControlDatabase(null, () -> Optional.of(group));
    snapshots.instances(
        List.of(new KnownInstance("here", "b", false), new KnownInstance("other", "c", false)));

    assertThat(predict().outcome()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "a, a, DEGRADED",
    "region-beta, a, COMMITS_STALLED",
    "a, region-beta, COMMITS_STALLED"
  })
  void continuingWithoutAStandbyNeedsAnInstanceAndTheControlDatabase(
      String instanceRegion, String controlRegion, Diagnosis.Kind expected) {
    DecisionSnapshot now =
        new TestCluster()
            .standbyNames(ManagedStandbyNames.of(List.of("beta")))
            .allStream()
            .votes(new InstanceVote("here", Diagnosis.Kind.HEALTHY))
            .snapshot();
    var policy =
        now.cluster()
            .policy()
            .with(PolicyField.SYNCHRONOUS_GOAL, SynchronousGoal.REGION)
            .with(PolicyField.ON_NO_STANDBY, NoStandbyAction.CONTINUE);
    var layout = new InstallationLayout(Map.of("here", instanceRegion), controlRegion, null);

    DecisionSnapshot after =
        RegionFailure.of(
            layout,
            now.with(now.observations().with(now.cluster().with(policy))),
            Site.ofRegion("region-beta"));

    assertThat(after.diagnosis().kind()).isEqualTo(expected);
  }

  private Decision predict() {
    return RuleTable.decide(
        RegionFailure.of(
            snapshots.layout(), snapshots.forPrediction(fixture.observed()), Site.ofRegion(LOST)));
  }
}
