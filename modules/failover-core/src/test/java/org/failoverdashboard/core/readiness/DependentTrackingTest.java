package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.readiness.TestClients.BARMAN;
import static org.failoverdashboard.core.readiness.TestClients.CDC;
import static org.failoverdashboard.core.readiness.TestClients.HAPROXY;
import static org.failoverdashboard.core.readiness.TestClients.SHOP;
import static org.failoverdashboard.core.readiness.TestClients.application;
import static org.failoverdashboard.core.readiness.TestClients.stream;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.ClusterDependents;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.DependentReturn;
import org.failoverdashboard.core.api.DependentReturn.Outcome;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.api.TrackedDependent.DependentStatus;
import org.failoverdashboard.core.api.TrackedDependent.Sighting;
import org.failoverdashboard.core.dependents.ClientAccess.ClientSessions;
import org.failoverdashboard.core.dependents.DependentRules;
import org.failoverdashboard.core.dependents.PollSurvey;
import org.failoverdashboard.core.dependents.Survey;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows dependents through surveys and promotions. Alpha is the primary of every term. */
class DependentTrackingTest {
  private static final String ONLY_WIKI = "host wiki wiki all md5";

  private Instant now = Instant.EPOCH;
  private ClusterDependents state = ClusterDependents.NONE;

  @Test
  void promotionSeparatesReturnedFinishedAndLockedOutApplications() {
    Dependent wiki = application("wiki", "wiki", "10.0.1.3");
    Dependent batch = application("wiki", "wiki", "10.0.1.9");
    inspectAfter(0, servers().connected(SHOP, wiki, batch));
    promote();
    inspectAfter(5, servers().connected(wiki).hba("alpha", ONLY_WIKI));
    assertThat(outcomes()).containsExactly(Outcome.LOCKED_OUT, Outcome.RETURNED, Outcome.WAITING);

    inspectAfter(90, servers().connected(wiki).hba("alpha", ONLY_WIKI));
    assertThat(outcomes())
        .containsExactly(Outcome.LOCKED_OUT, Outcome.RETURNED, Outcome.NOT_RETURNED);
    assertThat(state.statuses(DependentStatus::hasFinding)).containsOnlyKeys(SHOP);
  }

  @Test
  void lockoutEndsOnlyWhenPgHbaIsKnownToAdmitTheApplication() {
    inspectAfter(0, servers().connected(SHOP));
    inspectAfter(30, servers().hba("alpha", ONLY_WIKI));
    assertThat(inspectAfter(300, servers())).containsExactly(DependentStatus.LOCKED_OUT);
    assertThat(inspectAfter(30, servers().hba("alpha", "host all all all md5")))
        .containsExactly(DependentStatus.AWAITED);
  }

  @Test
  void finishedBatchJobIsNotAwaitedAndExpires() {
    inspectAfter(0, servers().connected(SHOP));
    inspectAfter(90, servers());
    promote();
    assertThat(inspectAfter(5, servers().hba("alpha", ONLY_WIKI)))
        .containsExactly(DependentStatus.IDLE);
    assertThat(outcomes()).isEmpty();
    assertThat(inspectAfter(DependentRules.RETENTION.toSeconds(), servers())).isEmpty();
  }

  @Test
  void idleApplicationIsForgottenWhenItsAccessIsRevoked() {
    inspectAfter(0, servers().connected(SHOP));
    inspectAfter(90, servers());
    assertThat(inspectAfter(30, servers().hba("alpha", ONLY_WIKI))).isEmpty();
  }

  @Test
  void readSessionFromBeforeThePromotionIsNoReturn() {
    inspectAfter(0, servers().connected(SHOP));
    promote();
    inspectAfter(
        5, servers().connected("alpha", new ClientSessions(SHOP, Duration.ofHours(1), false)));
    assertThat(outcomes()).containsExactly(Outcome.EARLIER_SESSION);
  }

  @Test
  void hiddenSessionsAreNoLoss() {
    inspectAfter(0, servers().connected(BARMAN));
    assertThat(inspectAfter(600, servers().lacksPrivileges("watch")))
        .containsExactly(DependentStatus.ACTIVE);
  }

  @Test
  void consumersAreLostIfThePromotionLostTheirSlots() {
    inspectAfter(0, servers().connected(BARMAN, CDC));
    // The switchover is under way.
    inspectAfter(30, servers());
    promote();
    assertThat(inspectAfter(40, servers()))
        .containsExactly(DependentStatus.LOST, DependentStatus.LOST);

    inspectAfter(30, servers().connected("beta", new ClientSessions(BARMAN, Duration.ZERO, false)));
    assertThat(outcomes()).containsExactly(Outcome.RETURNED);
  }

  @Test
  void stoppedConsumerIsLostUntilItsOwnerDropsTheSlot() {
    Answers withSlot = servers().addFact("alpha", Kind.SLOT, "barman", "", "");
    inspectAfter(0, servers().connected(BARMAN));
    assertThat(inspectAfter(30, withSlot)).containsExactly(DependentStatus.AWAITED);
    assertThat(inspectAfter(40, withSlot)).containsExactly(DependentStatus.LOST);
    assertThat(inspectAfter(30, servers())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"14, IDLE", "16, LOST"})
  void briefLogicalConsumerIsABatchJob(int minutes, DependentStatus expected) {
    Answers withSlot = servers().addFact("alpha", Kind.LOGICAL_SLOT, "cdc", "shop", "");
    inspectAfter(
        0,
        servers().connected("alpha", new ClientSessions(CDC, Duration.ofMinutes(minutes), false)));
    inspectAfter(30, withSlot);
    assertThat(inspectAfter(60, withSlot)).containsExactly(expected);
  }

  @Test
  void nodesAreNoConsumers() {
    Dependent standby = stream("15/main", "second", "10.0.0.2");
    assertThat(
            inspectAfter(
                0, servers().set("beta", "primary_slot_name", "second").connected(standby)))
        .isEmpty();

    Answers unreachable =
        servers()
            .refusesConnection("beta", "08001")
            .connected("alpha", new ClientSessions(standby, Duration.ZERO, true));
    inspectAfter(30, unreachable);
    assertThat(inspectAfter(3600, unreachable)).containsExactly(DependentStatus.NEW);
    assertThat(inspectAfter(30, servers())).isEmpty();
  }

  @Test
  void loadBalancerIsLostOnlyWhileAllPollsArrive() {
    pollAfter(0, HAPROXY);
    assertThat(pollAfter(11)).containsExactly(DependentStatus.ACTIVE);
    assertThat(apply(new PollSurvey(now.plusSeconds(1), List.of(), Duration.ZERO)))
        .containsExactly(DependentStatus.UNKNOWN);
    assertThat(pollAfter(1)).containsExactly(DependentStatus.LOST);
    assertThat(apply(new PollSurvey(now, List.of(), Duration.ZERO)))
        .containsExactly(DependentStatus.LOST);
    assertThat(pollAfter(1, HAPROXY)).containsExactly(DependentStatus.ACTIVE);
  }

  @Test
  void neitherAnEarlierPollNorADismissalIsAReturn() {
    Sighting lastPoll = TestClients.sighting(HAPROXY, now);
    pollAfter(0, HAPROXY);
    promote();
    apply(new PollSurvey(now, List.of(lastPoll), Duration.ofHours(1)));
    assertThat(outcomes()).containsExactly(Outcome.WAITING);

    state = state.without(HAPROXY.id());
    pollAfter(1);
    assertThat(outcomes()).containsExactly(Outcome.REMOVED);
  }

  @Test
  void newLoadBalancerReplacesOneLostOneButAPeerDoesNot() {
    Dependent peer = Dependent.loadBalancer("10.0.3.2");
    pollAfter(0, HAPROXY, peer);
    assertThat(pollAfter(20, peer)).containsExactly(DependentStatus.LOST, DependentStatus.ACTIVE);

    pollAfter(3600, HAPROXY, peer);
    Dependent successor = Dependent.loadBalancer("10.0.3.3");
    pollAfter(20, successor);
    assertThat(pollAfter(1, successor))
        .containsExactly(DependentStatus.LOST, DependentStatus.ACTIVE);
  }

  /** As when all containers are stopped, and get new addresses at their next start. */
  @ParameterizedTest
  @CsvSource({"40", "86400"})
  void loadBalancerThatReturnsWithANewAddressAfterARestartIsNotLost(long secondsStopped) {
    pollAfter(0, HAPROXY);
    Dependent successor = Dependent.loadBalancer("10.0.3.3");
    pollAfter(secondsStopped, successor);

    assertThat(pollAfter(1, successor)).containsExactly(DependentStatus.ACTIVE);
  }

  @Test
  void laterLoadBalancerDoesNotHideALoss() {
    pollAfter(0, HAPROXY);
    pollAfter(40);
    Dependent other = Dependent.loadBalancer("10.0.3.3");
    pollAfter(600, other);

    assertThat(pollAfter(1, other)).containsExactly(DependentStatus.LOST, DependentStatus.ACTIVE);
  }

  @Test
  void limitKeepsAnIdleJobAndOtherKinds() {
    pollAfter(0, HAPROXY);
    inspectAfter(0, servers().connected(SHOP));
    Answers crowded = servers();
    IntStream.range(0, 250)
        .forEach(host -> crowded.connected(application("web", "shop", "10.0.4." + host)));
    inspectAfter(90, crowded);
    assertThat(state.statuses(_ -> true)).hasSize(201).containsKeys(SHOP, HAPROXY);

    ClusterDependents before = state;
    inspectAfter(30, crowded);
    assertThat(state.differsFrom(before)).isFalse();
  }

  private static Answers servers() {
    return new Answers(TestCluster.healthy());
  }

  private void promote() {
    now = now.plusSeconds(1);
    state = DependentRules.enterTerm(state, state.term() + 1, now);
  }

  private List<DependentStatus> inspectAfter(long seconds, Answers answers) {
    List<ServerInspection> servers = answers.ownership().servers();
    return apply(
        new SessionSurvey(now.plusSeconds(seconds), state.term(), servers.getFirst(), servers));
  }

  private List<DependentStatus> pollAfter(long seconds, Dependent... clients) {
    Instant at = now.plusSeconds(seconds);
    return apply(
        new PollSurvey(
            at,
            Stream.of(clients).map(it -> TestClients.sighting(it, at)).toList(),
            Duration.ofHours(1)));
  }

  private List<DependentStatus> apply(Survey survey) {
    now = survey.at();
    state = DependentRules.apply(state, survey);
    return state.entries().stream().map(TrackedDependent::status).toList();
  }

  private List<Outcome> outcomes() {
    return state.returns().stream().map(DependentReturn::outcome).toList();
  }
}
