package org.failoverdashboard.core.supervise.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests operations that are delegated to Patroni. */
class ForwardedOperationRunnerTest implements ManagerClient {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private final ScriptedClock time = new ScriptedClock(fixture);
  private final List<String> requests = new ArrayList<>();
  private Runnable onRequest = () -> {};
  private ParallelExecutor parallelExecutor = fixture;
  private ManagerResponse response =
      new ManagerResponse(true, true, "Successfully switched over to \"beta\"");
  private ManagerStatus status =
      new ManagerStatus(
          false,
          List.of(
              new Member("alpha", "leader", "running", null, false),
              new Member("beta", "replica", "streaming", null, false)),
          null);

  @Override
  public boolean manages(ClusterId cluster) {
    return true;
  }

  @Override
  public ManagerStatus status(Cluster cluster) {
    return status;
  }

  @Override
  public ManagerResponse changeLeader(
      Cluster cluster,
      DecisionOutcome requestedOutcome,
      ManagerStatus knownStatus,
      @Nullable Node target) {
    String from = knownStatus.leader().map(Member::name).orElse("nobody");
    requests.add(
        requestedOutcome + " from " + from + " to " + (target == null ? "any" : target.name()));
    onRequest.run();
    return response;
  }

  private void submitOperation(PendingOperation.Kind kind) throws InterruptedException {
    ClusterSupervisor supervisor = supervisor();
    supervisor.submit(fixture.operation(kind, "beta", "why"));
    supervisor.evaluate();
    assertThat(fixture.servers.log).isEmpty();
  }

  private ClusterSupervisor supervisor() {
    return fixture.supervisor(fixture.supervisorContext(parallelExecutor, time, this));
  }

  /** Its region was lost, and an operator promoted the standby cluster in the meantime. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void unpublishesPrimaryThatFollowsAnotherCluster(boolean writable) throws InterruptedException {
    TestCluster west =
        new TestCluster()
            .withNode("delta")
            .withoutNodes("alpha", "beta", "gamma")
            .withPrimary("delta");
    west = writable ? west.writes("delta", 1100, 2) : west.streams("delta", 1100, 2, "alpha");
    fixture.testCluster.streams("alpha", 1100, 2, "delta");
    ClusterObservations other = west.observations();
    Cluster westCluster =
        new Cluster(
            new ClusterId(new UUID(0, 2)),
            "west",
            other.cluster().policy(),
            other.cluster().nodes(),
            1,
            null,
            false,
            1);
    ClusterObserved observed = fixture.observed();
    fixture.fleet.add(observed);
    fixture.fleet.add(
        new ClusterObserved(
            new ClusterObservations(westCluster, other.nodes()), observed.diagnosis()));

    supervisor().evaluate();

    assertThat(fixture.repository.log.contains("withdraw")).isEqualTo(writable);
  }

  private void promoteBeta() {
    assertThat(fixture.repository.openIncidents).as("an heir would end the incident").hasSize(1);
    fixture.testCluster =
        new TestCluster()
            .writes("beta", 1100, 2)
            .streams("alpha", 1100, 2, "beta")
            .streams("gamma", 1100, 2, "beta");
  }

  private void promoteGamma() {
    fixture.testCluster =
        new TestCluster()
            .writes("gamma", 1100, 2)
            .streams("alpha", 1100, 2, "gamma")
            .streams("beta", 1100, 2, "gamma");
  }

  @Test
  void recordsSwitchoverPhasesFromProbes() throws InterruptedException {
    onRequest = this::promoteBeta;

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(requests).containsExactly("SWITCH_OVER from alpha to beta");
    assertThat(fixture.repository.openIncidents).isEmpty();
    assertThat(fixture.repository.log)
        .containsSubsequence("hand to Patroni", "adopt", "carry out patroni");
    assertThat(fixture.eventTypes())
        .containsSubsequence(
            "incident.ordered",
            "incident.quiesced",
            "incident.promoted",
            "incident.writable",
            "incident.published",
            "incident.streaming_again");
  }

  /** As it is recorded before, a leader that takes over does not ask a second time. */
  @Test
  void sendsNoRequestIfForwardingCannotBeRecorded() throws InterruptedException {
    fixture.repository.clusterChanged = true;

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(requests).isEmpty();
  }

  @Test
  void reportsPatronisRefusalMessage() throws InterruptedException {
    response = new ManagerResponse(false, false, "candidate name does not match with sync_standby");

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(fixture.repository.log).contains("refuse patroni").doesNotContain("adopt");
    assertThat(fixture.events.getLast().type()).isEqualTo("incident.restored");
    assertThat(fixture.events.getLast().reason())
        .contains("Patroni: candidate name does not match with sync_standby");
    assertThat(fixture.repository.openIncidents).isEmpty();
    assertThat(time.elapsed()).as("nothing is to come of it").isZero();
  }

  /** Patroni promoted another node by itself and refused the request. */
  @Test
  void refusedOperationStaysRefusedEvenIfLeaderChanges() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary();
    response = new ManagerResponse(false, false, "gamma leads");
    onRequest = this::promoteGamma;

    submitOperation(PendingOperation.Kind.FAILOVER);

    assertThat(fixture.repository.log)
        .containsSubsequence("hand to Patroni", "adopt", "refuse patroni");
  }

  @Test
  void alreadyWritableNodeIsNotReportedAsNewPrimary() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().writes("gamma", 900, 1);
    response = new ManagerResponse(false, true, "no answer within 90 s");

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(requests).hasSize(1);
    assertThat(fixture.eventTypes())
        .contains("incident.ordered")
        .doesNotContain("incident.writable");
  }

  /** This instance was suspended between recording the intent and sending the request. */
  @Test
  void sendsNoRequestWhenRecordedIntentIsStale() throws InterruptedException {
    fixture.repository.afterRecord = () -> fixture.advance(StepTimeouts.DEFAULT.intent());

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(requests).isEmpty();
    assertThat(fixture.repository.log).contains("hand to Patroni", "refuse patroni");
    assertThat(fixture.events.getLast().reason())
        .contains("the request was not sent", "submit it again");
  }

  @Test
  void unexpectedErrorEndsTheOperation() throws InterruptedException {
    onRequest =
        () -> {
          throw new IllegalStateException("no such host");
        };

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(fixture.repository.log).contains("refuse patroni");
    assertThat(fixture.events.getLast().reason()).contains("no such host");
  }

  /** The task that sends the request ends without a result. */
  @Test
  void operationTimesOutWithoutPatroniResponse() throws InterruptedException {
    parallelExecutor =
        new ParallelExecutor() {
          @Override
          public <T> Pending<T> begin(Collection<Node> nodes, Task<T> task) {
            return fixture.begin(List.of(), task);
          }
        };

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(fixture.repository.log).contains("refuse patroni");
    assertThat(fixture.events.getLast().reason()).contains("no response to the request");
    assertThat(time.elapsed().toSeconds()).isEqualTo(180);
  }

  @Test
  void doesNotSendARequestThatPatroniWouldRefuse() throws InterruptedException {
    status = ManagerStatus.unresponsive("no response");

    submitOperation(PendingOperation.Kind.SWITCHOVER);
    submitOperation(PendingOperation.Kind.DRILL);

    assertThat(requests).isEmpty();
    assertThat(fixture.repository.log).containsOnly("refuse patroni");
    assertThat(fixture.eventTypes()).containsOnly("operation.refused");
  }

  @Test
  void lossyFailoverRequiresApproval() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary().approvalRequired();

    submitOperation(PendingOperation.Kind.FAILOVER);

    assertThat(requests).isEmpty();
    assertThat(fixture.repository.log).contains("refuse second-person");
  }

  /** Patroni answered too late, or the way there broke. */
  @Test
  void observedClusterStateOverridesPatronisResponse() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary();
    response = new ManagerResponse(false, true, "no answer within 90 s");
    onRequest = this::promoteBeta;

    submitOperation(PendingOperation.Kind.FAILOVER);

    assertThat(requests).containsExactly("FAIL_OVER from alpha to beta");
    assertThat(fixture.repository.log)
        .containsSubsequence("hand to Patroni", "adopt", "carry out patroni");
  }

  /** Patroni switched over by itself, and the new primary is about to be published. */
  @Test
  void keepsPrimaryPublishedWhenItsUpstreamIsInSameCluster() throws InterruptedException {
    fixture.testCluster.writes("beta", 1100, 2).streams("alpha", 1100, 2, "beta");

    supervisor().evaluate();

    assertThat(fixture.repository.log).doesNotContain("withdraw");
  }

  @Test
  void keepsMonitoringOperationWhileItsStatusIsUnknown() throws InterruptedException {
    response = ManagerResponse.inProgress("Switchover status unknown");
    time.schedule(
        100,
        () -> {
          promoteBeta();
          fixture.testCluster.refuses("alpha");
        });
    time.schedule(110, this::promoteBeta);

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(requests).hasSize(1);
    assertThat(fixture.repository.log).containsSubsequence("adopt", "carry out patroni");
    assertThat(eventPayload("incident.streaming_again")).containsEntry("missing", List.of());
  }

  @Test
  void warnsWhenOperationStatusStaysUnknown() throws InterruptedException {
    response = ManagerResponse.inProgress("Switchover status unknown");

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(time.elapsed().toSeconds()).isEqualTo(180);
    assertThat(fixture.repository.log).contains("refuse patroni");
    assertThat(fixture.events.getLast().reason()).contains("may still take effect");
  }

  @Test
  void refusesOperationWhenPatroniApiDeniesChanges() throws InterruptedException {
    status = new ManagerStatus(false, status.members(), null, "client certificate required");

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(requests).isEmpty();
    assertThat(fixture.events.getLast().reason()).contains("client certificate required");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void operationFailsIfAnotherNodeIsPromoted(boolean reportedAsDone) throws InterruptedException {
    response = new ManagerResponse(reportedAsDone, true, "any message");
    onRequest = this::promoteGamma;

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(fixture.repository.log).containsSubsequence("adopt", "refuse patroni");
  }

  /** Patroni took 20 s to stop alpha, in which clients still wrote. */
  @Test
  void measuresTheOutageFromWhenWritesStopped() throws InterruptedException {
    fixture.advance(Duration.ofSeconds(-80)); // so that alpha is seen to refuse when it does
    time.schedule(20, () -> fixture.testCluster.refuses("alpha"));
    time.schedule(23, this::promoteBeta);

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(eventPayload("incident.writable").get("rto_ms"))
        .asInstanceOf(InstanceOfAssertFactories.DOUBLE)
        .isBetween(3_000.0, 3_100.0);
    assertThat(eventPayload("incident.published")).containsEntry("term", 8L);
  }

  /** A receiver on the old timeline has yet to get to the new primary's. */
  @ParameterizedTest
  @ValueSource(strings = {"alpha", "gamma"})
  void switchoverCompletesWhenAllStandbysStream(String last) throws InterruptedException {
    onRequest =
        () -> {
          promoteBeta();
          fixture.testCluster.streams(last, 1000, 1, "beta");
        };
    time.schedule(10, this::promoteBeta);

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(time.elapsed()).hasSeconds(10);
    assertThat(eventPayload("incident.streaming_again"))
        .containsEntry("nodes", List.of("alpha", "gamma"))
        .containsEntry("missing", List.of());
  }

  @Test
  void failoverDoesNotWaitForTheFailedPrimary() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary();
    onRequest = () -> fixture.testCluster.writes("beta", 1100, 2).streams("gamma", 1100, 2, "beta");

    submitOperation(PendingOperation.Kind.FAILOVER);

    assertThat(time.elapsed()).isZero();
    assertThat(eventPayload("incident.streaming_again"))
        .containsEntry("nodes", List.of("gamma"))
        .containsEntry("missing", List.of());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void reportsAStandbyMissingAfterAMinute(boolean responded) throws InterruptedException {
    response = new ManagerResponse(responded, true, "whatever it says");
    onRequest =
        () -> {
          promoteBeta();
          fixture.testCluster.receivesNothing("alpha", 1000).receivesNothing("gamma", 1000);
        };

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(time.elapsed().toSeconds()).isEqualTo(60);
    assertThat(eventPayload("incident.streaming_again"))
        .containsEntry("missing", List.of("alpha", "gamma"));
    assertThat(fixture.repository.log).contains("carry out patroni");
    assertThat(fixture.repository.openIncidents).isEmpty();
  }

  @Test
  void reportsOnlyNonStreamingStandbysAsMissing() throws InterruptedException {
    onRequest =
        () -> {
          promoteBeta();
          fixture.testCluster.receivesNothing("alpha", 1000);
        };

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(eventPayload("incident.streaming_again"))
        .containsEntry("nodes", List.of("gamma"))
        .containsEntry("missing", List.of("alpha"));
  }

  /**
   * The first attempt to record the incident failed. The incident must stay open for an operator.
   */
  @Test
  void incidentStaysOpenWithoutAWritableNode() throws InterruptedException {
    fixture.repository.failingCalls.add("opened");
    response = new ManagerResponse(false, true, "Switchover failed");
    onRequest =
        () -> {
          fixture.repository.failingCalls.clear();
          fixture.testCluster = TestCluster.deadPrimary();
        };

    submitOperation(PendingOperation.Kind.SWITCHOVER);

    assertThat(eventPayload("incident.blocked"))
        .containsEntry("reason", "Patroni: Switchover failed");
    assertThat(fixture.eventTypes()).doesNotContain("incident.restored");
    assertThat(fixture.repository.openIncidents).hasSize(1);
  }

  private Map<String, Object> eventPayload(String type) {
    return fixture.singleEvent(type).payload();
  }
}
