package org.failoverdashboard.faults;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.failover.api.ClientPaths.CommandStatus;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabPgBouncer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Routes the clients of a cluster with two instances through a real command. */
@Timeout(240)
@Tag("routing")
@Tag("fault")
class RouteCommandIT extends DedicatedLab {

  /**
   * Keeps two routes, each in the last line of a file. One ignores the term, and the other follows
   * the manual's rule. A test puts its fault into fault.sh.
   */
  private static final String ROUTE_SCRIPT =
      """
      cd "$(dirname "$0")"
      echo "$1 $2" >> attempts
      . ./fault.sh
      exec 9>> guarded
      flock 9
      echo "$1 $2" >> unguarded
      last=$(tail -n 1 guarded | cut -d ' ' -f 1)
      [ "${last:-0}" -le "$1" ] && echo "$1 $2" >> guarded
      """;

  private static final Duration TWO_RECONCILIATIONS = Duration.ofMillis(2_500);

  @TempDir private static Path scripts;

  @Override
  FaultLab.Plan plan() {
    write("route", ROUTE_SCRIPT);
    List.of("fault.sh", "before.sh", "attempts", "guarded", "unguarded")
        .forEach(it -> write(it, ""));
    return FaultLab.plan()
        .instances("one", "two")
        .hooks(
            Map.of(
                "FAILOVER_ROUTE_COMMAND",
                    "/bin/bash '%s/route' {term} {new_primary}".formatted(scripts),
                "FAILOVER_BEFORE_PROMOTION_COMMAND", "/bin/bash '%s/before.sh'".formatted(scripts),
                "FAILOVER_HOOK_TIMEOUT", "PT8S"));
  }

  @BeforeEach
  void awaitFirstRoute() {
    awaitRoutedTo(lab.primary());
  }

  @AfterEach
  void eachTermNamedOneNode() {
    List.of("fault.sh", "before.sh").forEach(it -> write(it, ""));
    assertThat(lines("attempts").stream().collect(groupingBy(it -> it.split(" ")[0], toSet())))
        .allSatisfy((_, attempts) -> assertThat(attempts).hasSize(1));
  }

  @Test
  void threeFailuresAndAChangeOfLeaderEndAtTheNewPrimary() {
    LabNode oldPrimary = lab.primary();
    write("failures", "");
    write(
        "fault.sh",
        "[ $2 = %s ] || [ $(wc -l < failures) = 3 ] || { echo $2 >> failures; exit 1; }"
            .formatted(oldPrimary.name()));
    oldPrimary.server().killHost();
    LabNode promoted = lab.awaitFailoverFrom(oldPrimary);
    lab.await("the first failure", () -> !lines("failures").isEmpty());

    InProcessInstance nextLeader = changeLeader();

    awaitRoutedTo(promoted);
    assertThat(lines("failures")).hasSize(3).containsOnly(promoted.name());
    lab.await("the new leader reports the route", () -> countReports(nextLeader, promoted) == 1);
  }

  @Test
  void lateAttemptOfAFrozenLeaderDoesNotWin() {
    LabNode first = lab.primary();
    InProcessInstance nextLeader = lab.instances().getFirst();
    InstanceNetwork network = new InstanceNetwork(lab.cluster, lab.controlDatabase, lab.time);
    try (ChildInstance oldLeader =
        new ChildInstance(lab.settings("child", network), network::close, lab.directory)) {
      lab.await("the child knows the cluster", oldLeader::isReady);
      lab.instances().forEach(it -> it.instance().setLeadershipDisabled(true));
      write(
          "fault.sh",
          """
          if [ $PPID != %d ]; then
            echo "$1 $2" > slow
            until [ -e release ]; do sleep 0.05; done
          fi
          """
              .formatted(ProcessHandle.current().pid()));
      write("slow", "");
      lab.controlDatabase.expireLease();
      lab.await("the child repeats the command", () -> !lines("slow").isEmpty());
      oldLeader.pause();
      String lateAttempt = lines("slow").getFirst();

      nextLeader.instance().setLeadershipDisabled(false);
      lab.leader();
      first.server().killHost();
      LabNode promoted = lab.awaitFailoverFrom(first);
      awaitRoutedTo(promoted);
      int guardedBefore = lines("guarded").size();
      int unguardedBefore = lines("unguarded").size();
      write("release", "");

      lab.await(
          "the late attempt ends",
          () -> lines("unguarded").lastIndexOf(lateAttempt) >= unguardedBefore);
      awaitRoutedTo(promoted);
      assertThat(lines("guarded").lastIndexOf(lateAttempt)).isLessThan(guardedBefore);

      assertThat(countReports(nextLeader, promoted)).isOne();
      oldLeader.resume();
      lab.await(
          "the former leader's report causes another attempt",
          () -> countReports(nextLeader, promoted) == 2);
      awaitRoutedTo(promoted);
    }
  }

  @Test
  void hangingCommandIsEndedAndReportedWhileASwitchoverAndAPoolerProceed() throws IOException {
    LabNode target = lab.standbys().getFirst();
    LabInstance leader = lab.leader().instance();
    try (LabPgBouncer pooler =
        new LabPgBouncer(lab.directory, lab.cluster, LabNode::replicationAddress)) {
      lab.declareRouting(Map.of("poolers", List.of(pooler.form(true))));
      awaitPoolerAt(lab.primary());
      write("fault.sh", "echo 'no response'; sleep 100 & echo $! >> sleepers; wait");

      lab.awaitEnd(switchOver(leader, target));

      awaitPoolerAt(target);
      awaitFinding("route-command-pending", "timed out after 8 s: no response");
      long sleeper = Long.parseLong(lines("sleepers").getFirst());
      assertThat(ProcessHandle.of(sleeper).flatMap(it -> it.info().command())).isEmpty();
      write("fault.sh", "");
      awaitRoutedTo(target);
    } finally {
      lab.declareRouting(Map.of());
    }
  }

  /** The term has risen, and the old primary still accepts writes. */
  @Test
  void noAttemptStartsBeforeASwitchoverHasPublishedItsPrimary() {
    LabNode target = lab.standbys().getFirst();
    long term = lab.term();
    write("before.sh", "while [ -s \"$0\" ]; do sleep 0.05; done");
    UUID operation = switchOver(lab.leader().instance(), target);
    lab.await("the term rises", () -> lab.term() > term);
    lab.refreshInventory();
    lab.sleep(TWO_RECONCILIATIONS);
    write("before.sh", "");

    lab.awaitEnd(operation);

    awaitRoutedTo(target);
    assertThat(lines("attempts"))
        .filteredOn(it -> it.startsWith((term + 1) + " "))
        .containsOnly((term + 1) + " " + target.name());
  }

  @Test
  void failedPrimaryIsNotRoutedToAgainAndAnAdoptedOneIs() {
    LabNode promoted = lab.standbys().getFirst();
    lab.setClusterPaused(true);
    lab.primary().server().killHost();
    lab.standbys().getLast().server().killHost();
    lab.execute(promoted, "select pg_promote()");
    lab.sleep(TWO_RECONCILIATIONS);
    List<String> attempts = lines("attempts");

    changeLeader();
    lab.sleep(TWO_RECONCILIATIONS);
    assertThat(lines("attempts")).isEqualTo(attempts);

    lab.setClusterPaused(false);
    awaitRoutedTo(promoted);
  }

  @Test
  void failedRepetitionIsReportedWithoutCallingClientsMisrouted() {
    write("fault.sh", "echo 'credentials expired'; exit 4");
    changeLeader();

    awaitFinding("route-command-failing", "exited with code 4: credentials expired");
    assertThat(lab.firstInstance().finding("route-command-pending")).isEmpty();
    write("fault.sh", "");
    awaitRoutedTo(lab.primary());
  }

  private UUID switchOver(LabInstance leader, LabNode target) {
    lab.await(
        "a dry run passes",
        () -> leader.dryRun(Operation.Kind.SWITCHOVER).outcome() == DecisionOutcome.SWITCH_OVER);
    return leader.submit(Operation.Kind.SWITCHOVER, target.name());
  }

  private InProcessInstance changeLeader() {
    InProcessInstance leader = lab.leader();
    lab.instances().forEach(it -> it.instance().setLeadershipDisabled(it.equals(leader)));
    lab.controlDatabase.expireLease();
    lab.await("another instance leads", () -> !lab.leader().equals(leader));
    return lab.leader();
  }

  private void awaitRoutedTo(LabNode node) {
    lab.await(
        "both routes lead to " + node.name(),
        () ->
            List.of("guarded", "unguarded").stream()
                .map(RouteCommandIT::lines)
                .allMatch(
                    it -> !it.isEmpty() && it.getLast().equals(lab.term() + " " + node.name())));
    Optional<CommandStatus> routed = Optional.of(new CommandStatus(node.name(), List.of()));
    lab.await(
        "every instance knows that",
        () ->
            lab.instances().stream()
                .map(InProcessInstance::instance)
                .allMatch(it ->
                    it.clientPaths().command(it.cluster(FaultLab.CLUSTER).id()).equals(routed)));
  }

  private void awaitPoolerAt(LabNode node) {
    LabInstance instance = lab.firstInstance();
    lab.await(
        "the pooler leads to " + node.name(),
        () ->
            instance.clientPaths().poolers(instance.cluster(FaultLab.CLUSTER).id()).stream()
                .anyMatch(it -> node.name().equals(it.routedTo()) && !it.paused()));
  }

  private void awaitFinding(String check, String text) {
    for (InProcessInstance instance : lab.instances()) {
      lab.await(
          check + " on " + instance.name(),
          () ->
              instance
                  .instance()
                  .finding(check)
                  .filter(it -> it.consequence().contains(text))
                  .isPresent());
    }
  }

  private static long countReports(InProcessInstance instance, LabNode primary) {
    return instance.emittedEvents().stream()
        .filter(it ->
            it.type().equals("cluster.clients_routed") && it.reason().contains(primary.name()))
        .count();
  }

  private static List<String> lines(String name) {
    try {
      return Files.readAllLines(scripts.resolve(name));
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
