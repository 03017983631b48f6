package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.EmergencyRequest;
import org.failoverdashboard.core.api.EmergencyResponse;
import org.failoverdashboard.core.api.EmergencyResponse.Outcome;
import org.failoverdashboard.core.domain.EmergencyRules;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Emergency failovers while an external control database is down, or cut off from one instance. */
@Tag("control-plane")
@Timeout(240)
class EmergencyFailoverIT {
  private static final String[] ALONE = {"loss-not-allowed", "node-unreachable", "commit-alone"};

  @TempDir Path directory;

  @Test
  void lastStandbyCommitsAloneOnlyWithOverridesAndIsAdopted() throws Exception {
    try (FaultLab lab = FaultLab.plan().instances("one", "two").start(directory)) {
      InProcessInstance survivor = follower(lab);
      LabNode former = lab.primary();
      List<LabNode> standbys = lab.standbys();
      expect(Outcome.REFUSED, "a normal failover is possible", survivor);
      lab.controlDatabase.server().killHost();
      awaitOutage(survivor);
      expect(Outcome.REFUSED, "the primary is not down", survivor, "not-proved");
      expect(Outcome.INVALID, "Unknown override", survivor, "all");
      standbys.getLast().server().killHost();
      lab.awaitWrite();
      killPrimary(lab, former, survivor);

      expect(Outcome.REFUSED, "--override " + String.join(",", ALONE), survivor);
      lab.assertNonePromoted(standbys);
      expect(Outcome.COMPLETED, "at risk", survivor, ALONE);
      lab.awaitWrite();
      former.server().start();
      lab.awaitEvent("cluster.stray_primary_fenced");
      assertThat(FaultLab.queryText(former, "show transaction_read_only")).isEqualTo("on");

      lab.controlDatabase.server().start();
      assertThat(awaitRecord(lab, survivor)).doesNotContain("designate");
      lab.assertPrimary(standbys.getFirst());
      assertThat(lab.controlDatabase.countFailovers(FaultLab.CLUSTER, "COMPLETED")).isOne();
      lab.assertNoSplitBrainOrDataLoss();
    }
  }

  @Test
  void refusesWhileThePartitionedLeaderFailsOverAndAfterwards() throws Exception {
    try (FaultLab lab = FaultLab.plan().instances("one", "two").start(directory)) {
      InProcessInstance survivor = follower(lab);
      FailoverAssertions before = FailoverAssertions.from(lab);
      survivor.network().controlProxy().fault(LinkFault.CUT);
      survivor.network().proxyTo(before.primary()).fault(LinkFault.CUT);
      awaitOutage(survivor);
      expect(Outcome.REFUSED, "the primary is not down", survivor, "not-proved");

      try (FailoverBreakpoint breakpoint =
          new FailoverBreakpoint(
              lab.controlDatabase, lab.leader().name(), FailoverBreakpoint.Moment.PROMOTE)) {
        before.primary().server().killHost();
        lab.await("the detached standbys", breakpoint::isReached);
        expect(
            Outcome.REFUSED,
            "standby-detached",
            survivor,
            "not-proved",
            "loss-not-allowed",
            "silent-without-quorum");
      }
      before.assertSingleFailover();
      expect(
          Outcome.REFUSED,
          "already promoted",
          survivor,
          EmergencyRules.OVERRIDES.toArray(String[]::new));
      lab.assertNoSplitBrainOrDataLoss();
    }
  }

  @Test
  void forcedPromotionDoesNotReplaceAPrimaryThatServedBehindThePartition() throws Exception {
    try (FaultLab lab = FaultLab.plan().instances("one", "two").start(directory)) {
      InProcessInstance survivor = follower(lab);
      LabNode primary = lab.primary();
      LabNode isolated = lab.standbys().getFirst();
      survivor.network().controlProxy().fault(LinkFault.CUT);
      survivor.network().proxyTo(primary).fault(LinkFault.CUT);
      survivor.network().proxyTo(lab.standbys().getLast()).fault(LinkFault.CUT);
      lab.leader().network().proxyTo(isolated).fault(LinkFault.CUT);
      lab.execute(isolated, "alter system set primary_conninfo = ''", "select pg_reload_conf()");
      awaitOutage(survivor);

      expect(
          Outcome.COMPLETED, "at risk", survivor, EmergencyRules.OVERRIDES.toArray(String[]::new));
      lab.instances().forEach(it -> it.network().heal());

      assertThat(awaitRecord(lab, survivor)).contains("designate the primary");
      lab.await(
          "the recorded primary",
          () -> new NodeId(NodeFixtures.id(primary.name())).equals(survivor.view().primary()));
      lab.assertPrimary(primary);
      assertThat(FaultLab.queryText(primary, "show transaction_read_only")).isEqualTo("off");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"BEFORE", "AFTER"})
  void repeatedCommandFinishesAnInterruptedFailover(String moment) throws Exception {
    Path reached = directory.resolve("reached");
    Map<String, String> hooks =
        Map.of(
            "FAILOVER_" + moment + "_PROMOTION_COMMAND",
            "/bin/sh -c 'if mkdir %s; then sleep 20; fi'".formatted(reached));
    try (FaultLab lab = FaultLab.plan().instances("one").hooks(hooks).start(directory)) {
      InProcessInstance first = lab.leader();
      FailoverAssertions before = FailoverAssertions.from(lab);
      first.network().controlProxy().fault(LinkFault.CUT);
      awaitOutage(first);
      killPrimary(lab, before.primary(), first);
      FutureTask<EmergencyResponse> attempt = new FutureTask<>(() -> submit(first, null, false));
      Thread.ofVirtual().start(attempt);
      lab.await("the hook", () -> Files.exists(reached));
      attempt.cancel(true);

      expect(
          Outcome.COMPLETED,
          "unknown",
          first,
          "not-proved",
          "loss-not-allowed",
          "silent-without-quorum");
      lab.awaitWrite();
      first.network().heal();
      awaitRecord(lab, first);
      before.assertSingleFailover();
      lab.assertNoSplitBrainOrDataLoss();
    }
  }

  @Test
  void leaderFinishesAPromotionThatWasPendingWhenTheControlDatabaseReturned() throws Exception {
    try (FaultLab lab = FaultLab.plan().instances("one").start(directory)) {
      InProcessInstance instance = lab.leader();
      LabNode candidate = leavePromotionPending(lab, instance);

      lab.controlDatabase.server().start();
      lab.await(
          "the running failover",
          () -> lab.controlDatabase.countFailovers(FaultLab.CLUSTER, "RUNNING") == 1);
      Files.delete(directory.resolve("hang"));

      lab.await(
          "the completed failover",
          () -> lab.controlDatabase.countFailovers(FaultLab.CLUSTER, "COMPLETED") == 1);
      lab.assertPrimary(candidate);
      lab.assertNoSplitBrainOrDataLoss();
    }
  }

  @Test
  void fencesAPrimaryThatReturnsWhileThePromotionIsPending() throws Exception {
    try (FaultLab lab = FaultLab.plan().instances("one").start(directory)) {
      InProcessInstance instance = lab.leader();
      LabNode former = lab.primary();
      LabNode candidate = leavePromotionPending(lab, instance);

      former.server().start();
      lab.awaitEvent("cluster.stray_primary_fenced");
      assertThat(instance.view().primary())
          .isEqualTo(new NodeId(NodeFixtures.id(candidate.name())));
      Files.delete(directory.resolve("hang"));
      expect(Outcome.COMPLETED, "is the primary", instance);

      lab.controlDatabase.server().start();
      assertThat(awaitRecord(lab, instance)).doesNotContain("designate");
      lab.assertPrimary(candidate);
      lab.assertNoSplitBrainOrDataLoss();
    }
  }

  /** Returns the candidate, whose restore_command hangs until the file "hang" is deleted. */
  private LabNode leavePromotionPending(FaultLab lab, InProcessInstance instance) throws Exception {
    LabNode former = lab.primary();
    LabNode candidate = lab.standbys().getFirst();
    Path hang = directory.resolve("hang");
    lab.execute(
        candidate,
        "alter system set restore_command = 'while [ -e %s ]; do sleep 0.2; done; false'"
            .formatted(hang),
        "select pg_reload_conf()");
    lab.controlDatabase.server().killHost();
    awaitOutage(instance);
    Files.createFile(hang);
    killPrimary(lab, former, instance);
    EmergencyResponse response = submit(instance, candidate.name(), false, "loss-not-allowed");
    assertThat(response.text()).contains("unfinished", "after the promotion request");
    return candidate;
  }

  private static InProcessInstance follower(FaultLab lab) {
    InProcessInstance leader = lab.leader();
    return lab.instances().stream().filter(it -> it != leader).findFirst().orElseThrow();
  }

  private static void killPrimary(FaultLab lab, LabNode primary, InProcessInstance instance) {
    primary.server().killHost();
    lab.await("the failure", () -> instance.diagnosisKind() == Diagnosis.Kind.PRIMARY_DEAD);
  }

  private static void awaitOutage(InProcessInstance instance) throws Exception {
    Eventually.holds(
        "the outage", () -> !submit(instance, null, true).text().contains("is available"));
  }

  private static String awaitRecord(FaultLab lab, InProcessInstance instance) {
    Supplier<Optional<DomainEvent>> event =
        () ->
            instance.events().stream()
                .filter(it ->
                    it.type().equals("cluster.primary_adopted")
                        && it.actor().equals(Actor.user("ann@" + instance.name())))
                .findFirst();
    lab.await("the record", () -> event.get().isPresent());
    return event.get().orElseThrow().reason();
  }

  private static void expect(
      Outcome outcome, String text, InProcessInstance instance, String... overrides)
      throws Exception {
    EmergencyResponse response = submit(instance, null, false, overrides);
    assertThat(response.text()).contains(text);
    assertThat(response.outcome()).as(response.text()).isEqualTo(outcome);
  }

  private static EmergencyResponse submit(
      InProcessInstance instance, @Nullable String target, boolean dryRun, String... overrides)
      throws Exception {
    return instance
        .instance()
        .emergencyFailovers()
        .handle(
            new EmergencyRequest(
                FaultLab.CLUSTER,
                "ann",
                "a region is lost",
                target,
                Set.of(overrides),
                null,
                dryRun));
  }
}
