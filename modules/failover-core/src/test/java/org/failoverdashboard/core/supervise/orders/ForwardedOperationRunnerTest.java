package org.failoverdashboard.core.supervise.orders;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.core.plan.HookRunner;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.plan.SlotHandover;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.Poolers;
import org.failoverdashboard.core.supervise.SupervisorContext;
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
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
  private final ScriptedClock time = new ScriptedClock(room);
  private final List<String> asked = new ArrayList<>();
  private Runnable onOrder = () -> {};
  private ParallelExecutor parallelExecutor = room;
  private ManagerResponse response =
      new ManagerResponse(true, true, "Successfully switched over to \"beta\"");
  private ManagerStatus says =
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
    return says;
  }

  @Override
  public ManagerResponse changeLeader(
      Cluster cluster, DecisionOutcome wanted, ManagerStatus known, @Nullable Node target) {
    String from = known.leader().map(Member::name).orElse("nobody");
    asked.add(wanted + " from " + from + " to " + (target == null ? "any" : target.name()));
    onOrder.run();
    return response;
  }

  private void order(PendingOperation.Kind kind) throws InterruptedException {
    ClusterSupervisor supervisor = supervisor();
    supervisor.submit(room.order(kind, "beta", "why"));
    supervisor.evaluate();
    assertThat(room.servers.log).isEmpty();
  }

  private ClusterSupervisor supervisor() {
    SupervisorContext supervisorContext =
        new SupervisorContext(
            room,
            room.records,
            room.records,
            room.servers,
            parallelExecutor,
            room.emitter(),
            time,
            StepTimeouts.DEFAULT,
            this,
            Poolers.NONE,
            HookRunner.NONE,
            SlotHandover.Factory.NONE,
            Optional.empty(),
            SupervisorContext.ErrorListener.NONE);
    return room.supervisor(supervisorContext);
  }

  /** Its region was lost, and people promoted the standby cluster meanwhile. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void withdrawsAPrimaryThatFollowsAnotherCluster(boolean writes) throws InterruptedException {
    TestCluster west =
        new TestCluster().joined("delta").without("alpha", "beta", "gamma").published("delta");
    west = writes ? west.writes("delta", 1100, 2) : west.streams("delta", 1100, 2, "alpha");
    room.seen.streams("alpha", 1100, 2, "delta");
    ClusterObservations other = west.observations();
    Cluster named =
        new Cluster(
            new ClusterId(new UUID(0, 2)),
            "west",
            other.cluster().policy(),
            other.cluster().nodes(),
            1,
            null,
            false,
            1);
    ClusterObserved here = room.observed();
    room.fleet.add(here);
    room.fleet.add(
        new ClusterObserved(new ClusterObservations(named, other.nodes()), here.diagnosis()));

    supervisor().evaluate();

    assertThat(room.records.log.contains("withdraw")).isEqualTo(writes);
  }

  private void betaLeads() {
    assertThat(room.records.open).as("an heir would end the incident").hasSize(1);
    room.seen =
        new TestCluster()
            .writes("beta", 1100, 2)
            .streams("alpha", 1100, 2, "beta")
            .streams("gamma", 1100, 2, "beta");
  }

  @Test
  void recordsSwitchoverPhasesFromProbes() throws InterruptedException {
    onOrder = this::betaLeads;

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(asked).containsExactly("SWITCH_OVER from alpha to beta");
    assertThat(room.records.open).isEmpty();
    assertThat(room.records.log)
        .containsSubsequence("hand to Patroni", "adopt", "carry out patroni");
    assertThat(room.eventTypes())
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
  void sendsNothingIfTheHandoverCannotBeRecorded() throws InterruptedException {
    room.records.changed = true;

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(asked).isEmpty();
  }

  @Test
  void reportsPatronisRefusalMessage() throws InterruptedException {
    response = new ManagerResponse(false, false, "candidate name does not match with sync_standby");

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(room.records.log).contains("refuse patroni").doesNotContain("adopt");
    assertThat(room.events.getLast().type()).isEqualTo("incident.restored");
    assertThat(room.events.getLast().reason())
        .contains("Patroni: candidate name does not match with sync_standby");
    assertThat(room.records.open).isEmpty();
    assertThat(time.waited()).as("nothing is to come of it").isZero();
  }

  /** Patroni promoted somebody else by itself, and refused what was ordered. */
  @Test
  void refusalStandsEvenIfTheLeaderChanges() throws InterruptedException {
    room.seen = TestCluster.dead();
    response = new ManagerResponse(false, false, "gamma leads");
    onOrder =
        () ->
            room.seen =
                new TestCluster()
                    .writes("gamma", 1100, 2)
                    .streams("alpha", 1100, 2, "gamma")
                    .streams("beta", 1100, 2, "gamma");

    order(PendingOperation.Kind.FAILOVER);

    assertThat(room.records.log).containsSubsequence("hand to Patroni", "adopt", "refuse patroni");
  }

  @Test
  void existingWriterIsNotTheNewPrimary() throws InterruptedException {
    room.seen = TestCluster.healthy().writes("gamma", 900, 1);
    response = new ManagerResponse(false, true, "no answer within 90 s");

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(asked).hasSize(1);
    assertThat(room.eventTypes()).contains("incident.ordered").doesNotContain("incident.writable");
  }

  /** This observer stood still between the record and the request. */
  @Test
  void sendsNothingWithAStaleIntent() throws InterruptedException {
    room.records.afterRecord = () -> room.advance(StepTimeouts.DEFAULT.intent());

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(asked).isEmpty();
    assertThat(room.records.log).contains("hand to Patroni", "refuse patroni");
    assertThat(room.events.getLast().reason())
        .contains("the request was not sent", "submit it again");
  }

  @Test
  void unexpectedErrorEndsTheOperation() throws InterruptedException {
    onOrder =
        () -> {
          throw new IllegalStateException("no such host");
        };

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(room.records.log).contains("refuse patroni");
    assertThat(room.events.getLast().reason()).contains("no such host");
  }

  /** Whoever asks was ended before it could say anything. */
  @Test
  void timesOutWithoutAResponse() throws InterruptedException {
    parallelExecutor =
        new ParallelExecutor() {
          @Override
          public <T> Pending<T> begin(Collection<Node> nodes, Task<T> task) {
            return room.begin(List.of(), task);
          }
        };

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(room.records.log).contains("refuse patroni");
    assertThat(room.events.getLast().reason()).contains("no response to the request");
    assertThat(time.waited().toSeconds()).isEqualTo(180);
  }

  @Test
  void doesNotSendARequestThatPatroniWouldRefuse() throws InterruptedException {
    says = ManagerStatus.unresponsive("no response");

    order(PendingOperation.Kind.SWITCHOVER);
    order(PendingOperation.Kind.DRILL);

    assertThat(asked).isEmpty();
    assertThat(room.records.log).containsOnly("refuse patroni");
    assertThat(room.eventTypes()).containsOnly("operation.refused");
  }

  @Test
  void lossyFailoverRequiresApproval() throws InterruptedException {
    room.seen = TestCluster.dead().approvalRequired();

    order(PendingOperation.Kind.FAILOVER);

    assertThat(asked).isEmpty();
    assertThat(room.records.log).contains("refuse second-person");
  }

  /** Patroni answered too late, or the way there broke. */
  @Test
  void observedStateOverridesTheResponse() throws InterruptedException {
    room.seen = TestCluster.dead();
    response = new ManagerResponse(false, true, "no answer within 90 s");
    onOrder = this::betaLeads;

    order(PendingOperation.Kind.FAILOVER);

    assertThat(asked).containsExactly("FAIL_OVER from alpha to beta");
    assertThat(room.records.log)
        .containsSubsequence("hand to Patroni", "adopt", "carry out patroni");
  }

  /** Patroni switched over by itself, and the new primary is about to be published. */
  @Test
  void doesNotWithdrawForAnUpstreamInTheSameCluster() throws InterruptedException {
    room.seen.writes("beta", 1100, 2).streams("alpha", 1100, 2, "beta");

    supervisor().evaluate();

    assertThat(room.records.log).doesNotContain("withdraw");
  }

  @Test
  void keepsMonitoringWhileTheStatusIsUnknown() throws InterruptedException {
    response = ManagerResponse.inProgress("Switchover status unknown");
    time.after(
        100,
        () -> {
          betaLeads();
          room.seen.refuses("alpha");
        });
    time.after(110, this::betaLeads);

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(asked).hasSize(1);
    assertThat(room.records.log).containsSubsequence("adopt", "carry out patroni");
    assertThat(told("incident.streaming_again")).containsEntry("missing", List.of());
  }

  @Test
  void warnsWhenTheStatusStaysUnknown() throws InterruptedException {
    response = ManagerResponse.inProgress("Switchover status unknown");

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(time.waited().toSeconds()).isEqualTo(180);
    assertThat(room.records.log).contains("refuse patroni");
    assertThat(room.events.getLast().reason()).contains("may still take effect");
  }

  @Test
  void refusesWhenTheApiDeniesChanges() throws InterruptedException {
    says = new ManagerStatus(false, says.members(), null, "client certificate required");

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(asked).isEmpty();
    assertThat(room.events.getLast().reason()).contains("client certificate required");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void failsIfAnotherNodeIsPromoted(boolean reportedAsDone) throws InterruptedException {
    response = new ManagerResponse(reportedAsDone, true, "any message");
    onOrder =
        () ->
            room.seen =
                new TestCluster()
                    .writes("gamma", 1100, 2)
                    .streams("alpha", 1100, 2, "gamma")
                    .streams("beta", 1100, 2, "gamma");

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(room.records.log).containsSubsequence("adopt", "refuse patroni");
  }

  /** Patroni took 20 s to stop alpha, in which clients still wrote. */
  @Test
  void measuresTheOutageFromWhenWritesStopped() throws InterruptedException {
    room.advance(Duration.ofSeconds(-80)); // so that alpha is seen to refuse when it does
    time.after(20, () -> room.seen.refuses("alpha"));
    time.after(23, this::betaLeads);

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(told("incident.writable").get("rto_ms"))
        .asInstanceOf(InstanceOfAssertFactories.DOUBLE)
        .isBetween(3_000.0, 3_100.0);
    assertThat(told("incident.published")).containsEntry("term", 8L);
  }

  /** A receiver on the old timeline has yet to get to the new primary's. */
  @ParameterizedTest
  @ValueSource(strings = {"alpha", "gamma"})
  void switchoverCompletesWhenAllStandbysStream(String last) throws InterruptedException {
    onOrder =
        () -> {
          betaLeads();
          room.seen.streams(last, 1000, 1, "beta");
        };
    time.after(10, this::betaLeads);

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(time.waited()).hasSeconds(10);
    assertThat(told("incident.streaming_again"))
        .containsEntry("nodes", List.of("alpha", "gamma"))
        .containsEntry("missing", List.of());
  }

  @Test
  void failoverDoesNotWaitForTheFailedPrimary() throws InterruptedException {
    room.seen = TestCluster.dead();
    onOrder = () -> room.seen.writes("beta", 1100, 2).streams("gamma", 1100, 2, "beta");

    order(PendingOperation.Kind.FAILOVER);

    assertThat(time.waited()).isZero();
    assertThat(told("incident.streaming_again"))
        .containsEntry("nodes", List.of("gamma"))
        .containsEntry("missing", List.of());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void reportsAStandbyMissingAfterAMinute(boolean answered) throws InterruptedException {
    response = new ManagerResponse(answered, true, "whatever it says");
    onOrder =
        () -> {
          betaLeads();
          room.seen.receivesNothing("alpha", 1000).receivesNothing("gamma", 1000);
        };

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(time.waited().toSeconds()).isEqualTo(60);
    assertThat(told("incident.streaming_again"))
        .containsEntry("missing", List.of("alpha", "gamma"));
    assertThat(room.records.log).contains("carry out patroni");
    assertThat(room.records.open).isEmpty();
  }

  @Test
  void reportsOnlyNonStreamingStandbysAsMissing() throws InterruptedException {
    onOrder =
        () -> {
          betaLeads();
          room.seen.receivesNothing("alpha", 1000);
        };

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(told("incident.streaming_again"))
        .containsEntry("nodes", List.of("gamma"))
        .containsEntry("missing", List.of("alpha"));
  }

  /** The incident could not be recorded at first, and somebody has to end it. */
  @Test
  void incidentStaysOpenWithoutAWritableNode() throws InterruptedException {
    room.records.down.add("opened");
    response = new ManagerResponse(false, true, "Switchover failed");
    onOrder =
        () -> {
          room.records.down.clear();
          room.seen = TestCluster.dead();
        };

    order(PendingOperation.Kind.SWITCHOVER);

    assertThat(told("incident.blocked")).containsEntry("reason", "Patroni: Switchover failed");
    assertThat(room.eventTypes()).doesNotContain("incident.restored");
    assertThat(room.records.open).hasSize(1);
  }

  private Map<String, Object> told(String type) {
    assertThat(room.eventTypes()).containsOnlyOnce(type);
    return room.events.get(room.eventTypes().indexOf(type)).payload();
  }
}
