package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the fence command and the hooks on an asynchronous cluster with two instances. */
@Timeout(240)
@Tag("failover")
@Tag("fault")
class FenceCommandIT extends DedicatedLab {

  /** Logs the call, then runs the script that the test has stored for this hook, if any. */
  private static final String DISPATCH_SCRIPT =
      """
      cd "$(dirname "$0")"
      [ "$1" = test ] || echo "$*" >> calls
      [ ! -e "$1.sh" ] || . "./$1.sh"
      """;

  @TempDir private static Path scriptDirectory;

  @Override
  FaultLab.Plan plan() {
    String commandPrefix = "/bin/bash '" + scriptDirectory.resolve("dispatch") + "' ";
    writeScript("dispatch", DISPATCH_SCRIPT);
    writeScript("test.sh", "[ $2 != orders-ap ] || { echo 'unknown host'; exit 4; }");
    return FaultLab.plan()
        .asynchronous()
        .instances("one", "two")
        .policy(Policies.withShortDelays("max_loss_bytes", 16_000_000, "cool_down_ms", 0))
        .hooks(
            Map.of(
                "FAILOVER_FENCE_COMMAND_FOR_ORDERS", commandPrefix + "fence {node}",
                "FAILOVER_FENCE_TEST_COMMAND_FOR_ORDERS", commandPrefix + "test {node}",
                "FAILOVER_FENCE_TIMEOUT", "PT6S",
                "FAILOVER_BEFORE_PROMOTION_COMMAND",
                    commandPrefix + "before {operation} {new_primary}",
                "FAILOVER_AFTER_PROMOTION_COMMAND",
                    commandPrefix + "after {old_primary} {new_primary}",
                "FAILOVER_AFTER_FAILURE_COMMAND", commandPrefix + "failure {rule}"));
  }

  @BeforeEach
  void resetScripts() {
    List.of("calls", "fence.sh", "before.sh", "after.sh").forEach(name -> writeScript(name, ""));
  }

  @Test
  void anIsolatedPrimaryIsReplacedOnlyAfterTheFenceSucceeds() {
    LabNode oldPrimary = lab.primary();
    writeScript("fence.sh", "echo 'access denied' >&2; exit 7");
    lab.isolate(oldPrimary);
    assertBlocked(oldPrimary, "the fence command exited with code 7: access denied");

    writeScript("calls", "");
    writeScript("fence.sh", powerOffScript(oldPrimary));
    lab.controlDatabase.execute("update failover set ended_at = ended_at - interval '1 minute'");

    LabNode promoted = assertReplacedWithoutSplitBrain(oldPrimary);
    assertThat(calls())
        .containsExactly(
            "before failover " + promoted.name(),
            "fence " + oldPrimary.name(),
            "after " + oldPrimary.name() + " " + promoted.name());
    assertThat(lab.emittedEvents("failover.command_finished"))
        .anySatisfy(event ->
            assertThat(event.payload())
                .contains("hook=FENCE", "exit_code=0", "duration_ms=", "output=powered off"));
  }

  @Test
  void hangingFenceCommandBlocksFailoverUntilOperatorOverrides() {
    LabNode oldPrimary = lab.primary();
    writeScript("fence.sh", "sleep 100");
    lab.isolate(oldPrimary);
    assertBlocked(oldPrimary, "the fence command timed out after 6 s");

    writeScript("fence.sh", "exit 1");
    lab.leader().instance().submit(Operation.Kind.FAILOVER, null, "silent-without-quorum");

    assertThat(lab.awaitFailoverFrom(oldPrimary).isPrimary()).isTrue();
    assertThat(lab.emittedEvents("incident.not_fenced")).hasSize(1);
  }

  @Test
  void aNewLeaderRepeatsInterruptedCommands() {
    LabNode oldPrimary = lab.primary();
    writeScript("fence.sh", "echo fencing >> calls; sleep 100");
    writeScript("after.sh", "echo announcing >> calls; sleep 100");
    lab.isolate(oldPrimary);

    lab.await("the fence command runs", () -> calls().contains("fencing"));
    writeScript("fence.sh", powerOffScript(oldPrimary));
    changeLeader();
    lab.await("the after-promotion hook runs", () -> calls().contains("announcing"));
    writeScript("after.sh", "");
    changeLeader();

    assertReplacedWithoutSplitBrain(oldPrimary);
    assertThat(calls()).filteredOn(call -> call.startsWith("fence ")).hasSize(2);
    assertThat(calls()).filteredOn(call -> call.startsWith("after ")).hasSize(2);
  }

  @Test
  void aSwitchoverRunsHooksButNoFenceCommand() {
    LabNode oldPrimary = lab.primary();
    LabInstance leader = lab.leader().instance();
    lab.await(
        "a dry run passes",
        () -> leader.dryRun(Operation.Kind.SWITCHOVER).outcome() == DecisionOutcome.SWITCH_OVER);
    assertThat(calls()).isEmpty();

    writeScript("before.sh", "echo 'backup is running'; exit 1");
    leader.submit(Operation.Kind.SWITCHOVER, null);
    lab.await(
        "the rollback",
        () ->
            calls().contains("failure hook-vetoed")
                && !lab.emittedEvents("incident.restored").isEmpty()
                && lab.controlDatabase.countFailovers(FaultLab.CLUSTER, "RUNNING") == 0);
    assertThat(lab.emittedEvents("incident.quiesced")).isEmpty();
    assertThat(lab.emittedEvents("incident.restored").getFirst().reason())
        .contains("backup is running");

    resetScripts();
    writeScript("after.sh", "echo 'DNS update refused'; exit 2");
    leader.submit(Operation.Kind.SWITCHOVER, null);

    String promoted = lab.awaitFailoverFrom(oldPrimary).name();
    assertThat(calls())
        .containsExactly(
            "before switchover " + promoted, "after " + oldPrimary.name() + " " + promoted);
    awaitFinding("the after-promotion hook exited with code 2: DNS update refused");
    awaitFinding("the fence test command for orders-ap exited with code 4: unknown host");
  }

  /** An immediate shutdown. The postmaster removes its file after all sessions have ended. */
  private static String powerOffScript(LabNode node) {
    return """
    file='%s'
    [ ! -e "$file" ] || kill -QUIT "$(head -1 "$file")"
    while [ -e "$file" ]; do sleep 0.05; done
    echo powered off
    """
        .formatted(node.server().dataDirectory().resolve("postmaster.pid"));
  }

  private void assertBlocked(LabNode primary, String error) {
    lab.awaitEvent(
        "incident.blocked",
        it -> it.actor().equals("silent-without-quorum") && it.reason().contains(error));
    for (InProcessInstance instance : lab.instances()) {
      lab.await(
          "every instance reports the error",
          () -> instance.instance().dryRun(Operation.Kind.FAILOVER).reason().contains(error));
    }
    awaitWriteOn(primary);
    lab.assertPrimary(primary);
    lab.assertNonePromoted(lab.standbys());
    assertThat(calls()).containsOnlyOnce("fence " + primary.name(), "failure fence-failed");
  }

  private LabNode assertReplacedWithoutSplitBrain(LabNode oldPrimary) {
    LabNode promoted = lab.awaitFailoverFrom(oldPrimary);
    awaitWriteOn(promoted);
    assertThat(oldPrimary.server().isRunning()).isFalse();
    assertThat(lab.splitBrainDetector.overlaps()).isEmpty();
    assertThat(lab.emittedEvents("incident.not_fenced")).isEmpty();
    return promoted;
  }

  private void awaitWriteOn(LabNode node) {
    long now = lab.time.nanoTime();
    lab.await(
        node.name() + " acknowledges a write",
        () -> !lab.splitBrainDetector.writesSince(node, now).isEmpty());
  }

  private void changeLeader() {
    InProcessInstance leader = lab.leader();
    lab.instances()
        .forEach(instance -> instance.instance().setLeadershipDisabled(instance.equals(leader)));
    lab.controlDatabase.expireLease();
  }

  private void awaitFinding(String text) {
    for (InProcessInstance inProcessInstance : lab.instances()) {
      LabInstance instance = inProcessInstance.instance();
      lab.await(
          text, () -> instance.findings().stream().anyMatch(it -> it.consequence().contains(text)));
    }
  }

  private static List<String> calls() {
    try {
      return Files.readAllLines(scriptDirectory.resolve("calls"));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static void writeScript(String name, String text) {
    try {
      Files.writeString(scriptDirectory.resolve(name), text);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
