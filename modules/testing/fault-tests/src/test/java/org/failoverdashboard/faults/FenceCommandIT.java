package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the fence command and the hooks on an asynchronous cluster with two instances. */
@Timeout(240)
@Tag("slow")
@Tag("fault")
class FenceCommandIT extends DedicatedLab {

  /** Logs the call, then runs the script that the test has stored for this hook, if any. */
  private static final String DISPATCHER =
      """
      cd "$(dirname "$0")"
      [ "$1" = test ] || echo "$*" >> calls
      [ ! -e "$1.sh" ] || . "./$1.sh"
      """;

  @TempDir private static Path scripts;

  @Override
  FaultLab.Plan plan() {
    String run = "/bin/bash '" + scripts.resolve("dispatch") + "' ";
    write("dispatch", DISPATCHER);
    write("test.sh", "[ $2 != orders-ap ] || { echo 'unknown host'; exit 4; }");
    return FaultLab.plan()
        .asynchronous()
        .observers("one", "two")
        .policy(Policies.with(Policies.quick(), "max_loss_bytes", 16_000_000, "cool_down_ms", 0))
        .hooks(
            Map.of(
                "FAILOVER_FENCE_COMMAND_FOR_ORDERS", run + "fence {node}",
                "FAILOVER_FENCE_TEST_COMMAND_FOR_ORDERS", run + "test {node}",
                "FAILOVER_FENCE_TIMEOUT", "PT6S",
                "FAILOVER_BEFORE_PROMOTION_COMMAND", run + "before {operation} {new_primary}",
                "FAILOVER_AFTER_PROMOTION_COMMAND", run + "after {old_primary} {new_primary}",
                "FAILOVER_AFTER_FAILURE_COMMAND", run + "failure {rule}"));
  }

  @BeforeEach
  void resetScripts() {
    List.of("calls", "fence.sh", "before.sh", "after.sh").forEach(name -> write(name, ""));
  }

  @Test
  void anIsolatedPrimaryIsReplacedOnlyAfterTheFenceSucceeds() {
    LabNode old = lab.primary();
    write("fence.sh", "echo 'access denied' >&2; exit 7");
    isolate(old);
    assertBlocked(old, "the fence command exited with code 7: access denied");

    write("calls", "");
    write("fence.sh", powerOff(old));
    lab.room.execute("update failover set ended_at = ended_at - interval '1 minute'");

    LabNode promoted = assertReplacedWithoutSplitBrain(old);
    assertThat(calls())
        .containsExactly(
            "before failover " + promoted.name(),
            "fence " + old.name(),
            "after " + old.name() + " " + promoted.name());
    assertThat(lab.told("failover.command_finished"))
        .anySatisfy(event ->
            assertThat(event.payload())
                .contains("hook=FENCE", "exit_code=0", "duration_ms=", "output=powered off"));
  }

  @Test
  @Tag("long")
  void aHangingFenceBlocksUntilAnOperatorOverridesIt() {
    LabNode old = lab.primary();
    write("fence.sh", "sleep 100");
    isolate(old);
    assertBlocked(old, "the fence command timed out after 6 s");

    write("fence.sh", "exit 1");
    submit(request(Operation.Kind.FAILOVER, "silent-without-quorum"));

    assertThat(lab.awaitFailoverFrom(old).isPrimary()).isTrue();
    assertThat(lab.told("incident.not_fenced")).hasSize(1);
  }

  @Test
  @Tag("long")
  void aNewLeaderRepeatsInterruptedCommands() {
    LabNode old = lab.primary();
    write("fence.sh", "echo fencing >> calls; sleep 100");
    write("after.sh", "echo announcing >> calls; sleep 100");
    isolate(old);

    lab.await("the fence command runs", () -> calls().contains("fencing"));
    write("fence.sh", powerOff(old));
    changeLeader();
    lab.await("the after-promotion hook runs", () -> calls().contains("announcing"));
    write("after.sh", "");
    changeLeader();

    assertReplacedWithoutSplitBrain(old);
    assertThat(calls()).filteredOn(call -> call.startsWith("fence ")).hasSize(2);
    assertThat(calls()).filteredOn(call -> call.startsWith("after ")).hasSize(2);
  }

  @Test
  void aSwitchoverRunsHooksButNoFenceCommand() {
    LabNode old = lab.primary();
    OperationService.Request request = request(Operation.Kind.SWITCHOVER);
    lab.await(
        "a dry run passes",
        () -> dryRun(lab.leader(), request).outcome() == DecisionOutcome.SWITCH_OVER);
    assertThat(calls()).isEmpty();

    write("before.sh", "echo 'backup is running'; exit 1");
    submit(request);
    lab.await(
        "the rollback",
        () ->
            calls().contains("failure hook-vetoed")
                && lab.room.failovers(FaultLab.CLUSTER, "RUNNING") == 0);
    assertThat(lab.told("incident.quiesced")).isEmpty();
    assertThat(lab.told("incident.restored").getFirst().reason()).contains("backup is running");

    resetScripts();
    write("after.sh", "echo 'DNS update refused'; exit 2");
    submit(request);

    String promoted = lab.awaitFailoverFrom(old).name();
    assertThat(calls())
        .containsExactly("before switchover " + promoted, "after " + old.name() + " " + promoted);
    awaitFinding("the after-promotion hook exited with code 2: DNS update refused");
    awaitFinding("the fence test command for orders-ap exited with code 4: unknown host");
  }

  /** Clients next to the primary still reach it. */
  private void isolate(LabNode primary) {
    lab.observersTo(primary, LinkFault.SILENT);
    lab.replicationFrom(primary, LinkFault.SILENT);
  }

  /** An immediate shutdown. The postmaster removes its file after all sessions have ended. */
  private static String powerOff(LabNode node) {
    return """
    file='%s'
    [ ! -e "$file" ] || kill -QUIT "$(head -1 "$file")"
    while [ -e "$file" ]; do sleep 0.05; done
    echo powered off
    """
        .formatted(node.server().dataDirectory().resolve("postmaster.pid"));
  }

  private void assertBlocked(LabNode primary, String error) {
    lab.await(
        "the failover is blocked",
        () ->
            lab.told("incident.blocked").stream()
                .anyMatch(event ->
                    event.actor().equals("silent-without-quorum")
                        && event.reason().contains(error)));
    for (InProcessInstance instance : lab.seats()) {
      lab.await(
          "every instance reports the error",
          () -> dryRun(instance, request(Operation.Kind.FAILOVER)).reason().contains(error));
    }
    awaitWriteOn(primary);
    lab.assertPrimary(primary);
    lab.assertNobodyWasPromoted(lab.standbys());
    assertThat(calls()).containsOnlyOnce("fence " + primary.name(), "failure fence-failed");
  }

  private LabNode assertReplacedWithoutSplitBrain(LabNode old) {
    LabNode promoted = lab.awaitFailoverFrom(old);
    awaitWriteOn(promoted);
    assertThat(old.server().isRunning()).isFalse();
    assertThat(lab.splitBrainDetector.overlaps()).isEmpty();
    assertThat(lab.told("incident.not_fenced")).isEmpty();
    return promoted;
  }

  private void awaitWriteOn(LabNode node) {
    long now = lab.time.nanoTime();
    lab.await(
        node.name() + " acknowledges a write",
        () -> !lab.splitBrainDetector.since(node, now).isEmpty());
  }

  private void changeLeader() {
    InProcessInstance leader = lab.leader();
    lab.seats().forEach(instance -> instance.observer().standsAside(instance.equals(leader)));
    lab.room.expireLease();
  }

  private void awaitFinding(String text) {
    for (InProcessInstance each : lab.seats()) {
      LabInstance instance = each.observer();
      lab.await(
          text,
          () -> {
            try {
              return instance.readying().now(instance.cluster(FaultLab.CLUSTER).id()).stream()
                  .flatMap(readiness -> readiness.findings().stream())
                  .anyMatch(finding -> finding.consequence().contains(text));
            } catch (InterruptedException interrupted) {
              throw new IllegalStateException(interrupted);
            }
          });
    }
  }

  private static OperationService.Request request(Operation.Kind kind, String... overrides) {
    return new OperationService.Request(FaultLab.CLUSTER, kind, null, List.of(overrides), "test");
  }

  private static Decision dryRun(InProcessInstance instance, OperationService.Request request) {
    return instance.observer().ordering().dryRun(request, Actor.person("admin"));
  }

  private void submit(OperationService.Request request) {
    lab.leader().observer().ordering().submit(request, Actor.person("admin"), null);
  }

  private static List<String> calls() {
    try {
      return Files.readAllLines(scripts.resolve("calls"));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static void write(String name, String text) {
    try {
      Files.writeString(scripts.resolve(name), text);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
