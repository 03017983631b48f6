package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.EmergencyApproval;
import org.failoverdashboard.core.api.EmergencyRequest;
import org.failoverdashboard.core.api.EmergencyResponse;
import org.failoverdashboard.core.api.EmergencyResponse.Outcome;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.monitoring.api.routing.RoutingDecision;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The home site is lost with the primary, a standby and the control database. The instance in the
 * second site offers the approval.
 */
@Tag("control-plane")
@Timeout(240)
class EmergencyApprovalIT {
  @TempDir Path directory;
  private FaultLab lab;
  private InProcessInstance survivor;
  private List<LabNode> home;
  private List<LabNode> remote;

  @AfterEach
  void close() {
    lab.close();
  }

  @ParameterizedTest
  @CsvSource({"1, none, false", "2, none, true", "2, domain, false"})
  void oneCommandResumesWritesAndTheReturningSiteDoesNotWrite(
      int remoteStandbys, String goal, boolean listForEachSite) throws Exception {
    start(remoteStandbys, goal);
    if (listForEachSite) {
      for (List<LabNode> site : List.of(home, remote)) {
        site.forEach(node ->
            lab.execute(
                node,
                "alter system set synchronous_standby_names = 'ANY 1 (\"%s\", \"%s\")'"
                    .formatted(site.getFirst().name(), site.getLast().name()),
                "select pg_reload_conf()"));
      }
      lab.sleep(Duration.ofSeconds(2));
    }
    LabNode former = home.getFirst();
    isolateHome();
    // The guard writes this fence when the host boots.
    FormerPrimaryReturnIT.writeGuardFence(
        lab, former, FaultLab.queryText(former, "show synchronous_standby_names"));
    home.forEach(node -> node.server().killHost());

    EmergencyApproval approval = awaitApproval();
    assertThat(approval.overrides().contains("commit-alone"))
        .isEqualTo(remoteStandbys == 1 || goal.equals("domain"));
    EmergencyResponse unnamed = submit(null, approval.overrides(), null);
    assertThat(unnamed.outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(unnamed.text()).endsWith(approval.command());
    lab.assertNonePromoted(remote);

    long term = lab.term();
    long start = lab.time.nanoTime();
    LabNode primary = approve(approval);
    lab.await("the route", () -> routed(survivor).equals(List.of(primary.name())));
    Duration outage = Duration.ofNanos(lab.time.nanoTime() - start);
    System.out.printf("Result: Writes resumed %d ms after the approval%n", outage.toMillis());
    // The rest of the 10 s is for starting the command, and for HAProxy's next check.
    assertThat(outage).isLessThan(Duration.ofSeconds(6));
    assertThat(directory.resolve("route")).hasContent((term + 1) + " " + primary.name());

    home.forEach(node -> node.server().start());

    lab.await(
        "the home standby",
        () ->
            FaultLab.queryText(
                    former, "select count(*) from pg_stat_replication where state = 'streaming'")
                .equals("1"));
    InstanceNetwork network = new InstanceNetwork(lab.cluster, lab.controlDatabase, lab.time);
    remote.forEach(node -> network.proxyTo(node).fault(LinkFault.SILENT));
    try (InProcessInstance returned =
        new InProcessInstance(lab.settings("home", network), network)) {
      lab.await("the home leader", () -> lab.controlDatabase.leader().equals("home"));
      lab.sleep(Duration.ofSeconds(8));
      assertThat(FaultLab.queryText(former, "show transaction_read_only")).isEqualTo("on");
      assertThat(routed(returned)).isEmpty();
      lab.controlDatabase.execute("update lease set held_since = held_since - interval '1 hour'");

      network.heal();
      survivor.network().heal();
      awaitAdoption(primary, returned);
    }
    assertThat(lab.splitBrainDetector.overlaps()).isEmpty();
  }

  @Test
  void approvalCoversNoNewRiskAndReplacesAPrimaryThatWasOnlyIsolated() throws Exception {
    start(2, "none");
    try (InProcessInstance homeInstance = lab.createInstance("home")) {
      remote.forEach(node -> homeInstance.network().proxyTo(node).fault(LinkFault.SILENT));
      isolateHome();
      EmergencyApproval approval = awaitApproval();

      LabNode other =
          remote.stream()
              .filter(it -> !it.name().equals(approval.target()))
              .findFirst()
              .orElseThrow();
      survivor.network().proxyTo(other).fault(LinkFault.CUT);
      // The overrides name every kind of risk, but not this node.
      EmergencyResponse outdated =
          submit(
              approval.target(),
              Stream.concat(approval.overrides().stream(), Stream.of("commit-alone")).toList(),
              approval.digest());
      assertThat(outdated.outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(outdated.text())
          .contains("differs", other.name() + " does not respond", "--approve");
      lab.assertNonePromoted(remote);

      survivor.network().proxyTo(other).heal();
      lab.await("the first plan", () -> pending().equals(Optional.of(approval)));
      LabNode primary = approve(approval);
      homeInstance.network().heal();
      survivor.network().heal();
      awaitAdoption(primary, homeInstance);
    }
  }

  private void start(int remoteStandbys, String goal) throws Exception {
    FaultLab.Plan plan =
        FaultLab.plan()
            .instances("remote")
            .hooks(
                Map.of(
                    "FAILOVER_ROUTE_COMMAND",
                    "/bin/bash '%s' {term} {new_primary}".formatted(routeCommand())))
            .nodes(
                Stream.of("eu", "eu2", "us", "us2")
                    .limit(2 + remoteStandbys)
                    .toArray(String[]::new));
    lab = (goal.equals("none") ? plan : plan.asynchronous()).start(directory);
    survivor = lab.leader();
    home = lab.cluster.nodes().subList(0, 2);
    remote = lab.cluster.nodes().subList(2, 2 + remoteStandbys);
    lab.updateNode(home.getLast(), "region_code", "eu");
    lab.updateNode(remote.getLast(), "region_code", "us");
    lab.policy(Policies.withShortDelays("other_domains", "manual", "synchronous_goal", goal));
    lab.await(
        "the synchronous lists",
        () ->
            lab.cluster.nodes().stream()
                .noneMatch(
                    node -> FaultLab.queryText(node, "show synchronous_standby_names").isEmpty()));
    lab.awaitHealthy();
  }

  /** Each route fails at its first attempt. */
  private Path routeCommand() throws IOException {
    return Files.writeString(
        directory.resolve("route.sh"),
"""
cd "${0%/*}"
mkdir "tried-$1-$2" 2>/dev/null && exit 1
echo "$1 $2" >route
""");
  }

  private void isolateHome() {
    survivor.network().controlProxy().fault(LinkFault.SILENT);
    home.forEach(node -> survivor.network().proxyTo(node).fault(LinkFault.SILENT));
    lab.setReplicationFault(home.getFirst(), LinkFault.SILENT);
    // Both sites replicate through that proxy, so the home standby bypasses it.
    LabNode standby = home.getLast();
    String upstream = FaultLab.queryText(standby, "show primary_conninfo");
    lab.execute(
        standby,
        "alter system set primary_conninfo = $$%s port=%d$$"
            .formatted(upstream, home.getFirst().server().port()),
        "select pg_reload_conf()");
  }

  /** Waits as long as the notification does. */
  private EmergencyApproval awaitApproval() {
    lab.sleep(Duration.ofSeconds(15));
    return pending().orElseThrow(() -> new AssertionError(lab.describeState()));
  }

  private Optional<EmergencyApproval> pending() {
    return survivor.instance().emergencyFailovers().pending(survivor.view().id());
  }

  private LabNode approve(EmergencyApproval approval) throws Exception {
    EmergencyResponse response = submit(approval.target(), approval.overrides(), approval.digest());
    assertThat(response.outcome()).as(response.text()).isEqualTo(Outcome.COMPLETED);
    assertThat(pending()).isEmpty();
    // Readiness would otherwise cite this outage as the proof of an automatic failover.
    assertThat(lab.emittedEvents("incident.confirmed").getLast().payload())
        .contains("automatic=false");
    return lab.cluster.node(approval.target());
  }

  private void awaitAdoption(LabNode primary, InProcessInstance homeInstance) {
    lab.await("the recorded primary", () -> lab.primary().equals(primary));
    lab.await(
        "the routes",
        () ->
            Stream.of(homeInstance, survivor)
                .allMatch(it -> routed(it).equals(List.of(primary.name()))));
    lab.await(
        "the fence",
        () ->
            FaultLab.queryText(home.getFirst(), "show synchronous_standby_names")
                .contains("term 0"));
    lab.awaitWrite();
  }

  private static List<String> routed(InProcessInstance instance) {
    ClusterView view = instance.view();
    return view.nodes().stream()
        .filter(node ->
            RoutingDecision.of(view, node, RoutingDecision.TrafficType.PRIMARY, null).usable())
        .map(NodeView::name)
        .toList();
  }

  private EmergencyResponse submit(
      @Nullable String target, List<String> overrides, @Nullable String digest) throws Exception {
    return survivor
        .instance()
        .emergencyFailovers()
        .handle(
            new EmergencyRequest(
                FaultLab.CLUSTER,
                "ann",
                digest == null ? "home is lost" : "",
                target,
                Set.copyOf(overrides),
                digest,
                false));
  }
}
