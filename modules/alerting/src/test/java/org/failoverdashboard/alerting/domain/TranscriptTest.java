package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AlertRoute;
import org.failoverdashboard.alerting.api.AlertScope;
import org.failoverdashboard.alerting.api.AlertSilence;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.OperationBlocker;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.failover.api.RecordedDegradation;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.junit.jupiter.api.Test;

/** Compares everything that a channel receives during an outage. */
class TranscriptTest {
  private static final int HOUR = 3_600;

  private final AlertingSimulation system = new AlertingSimulation();
  private final ScriptedCluster orders = system.cluster("orders");
  private final ScriptedCluster crm = system.cluster("crm");

  @Test
  void crashSendsTheThreeMessagesOfTheManual() throws IOException {
    system.channels.put("pager", ChannelType.PAGERDUTY);
    failOver(orders, 2);
    system.run(40);
    orders.rejoin();
    system.run(HOUR);

    assertTranscript(
        "chat",
"""
03:00:01 Critical: orders: Writes are down. Primary orders-1 has failed.
03:00:06 Warning: orders: orders-2 replaced orders-1 as primary: 4 s without writes, no data lost. Writes work.
03:00:44 Resolved: orders: Every standby streams from the new primary. Writes work.
""");
    assertThat(Files.readString(Path.of("../../docs/operations/monitoring.md")))
        .contains(system.transcript("chat"));
    assertThat(system.notifications("chat"))
        .map(new NotificationFormatter("https://example.com")::link)
        .containsOnly("https://example.com/incidents/" + orders.incidentId());
    assertThat(system.notifications("chat").stream().map(Notification::id).distinct()).hasSize(1);
    assertThat(system.notifications("pager"))
        .map(it -> it.occasion() + " " + it.severity())
        .containsExactlyInAnyOrder(
            "BEGUN CRITICAL", "OVER CRITICAL", "BEGUN WARNING", "OVER WARNING");
  }

  @Test
  void unverifiedLossIsOnlyAWarningAndItsResultFollows() throws IOException {
    failOverIsolatedPrimary(0);

    assertTranscript(
        "chat",
"""
03:00:01 Critical: orders: Writes are down. Primary orders-1 has failed.
03:00:06 Warning: orders: orders-2 replaced orders-1 as primary: 4 s without writes, data loss not yet ruled out. Writes work.
03:00:44 Resolved: orders: Every standby streams from the new primary. The former primary's WAL shows that no data was lost. Writes work.
""");
    assertThat(Files.readString(Path.of("../../docs/operations/monitoring.md")))
        .contains(system.transcript("chat").lines().skip(1).toList());
  }

  @Test
  void commitsAfterTheForkAreReportedAsLost() {
    failOverIsolatedPrimary(112);

    assertThat(system.transcript("chat"))
        .contains("lost at least 112 transactions that may have been acknowledged")
        .doesNotContain("no data");
  }

  @Test
  void reviewedLossIsStatedByNoLaterMessage() {
    orders.losePrimary();
    orders.promote(2, 8_192);
    system.run(30);
    int before = system.notifications("chat").size();
    orders.lossReviewed = true;
    orders.failRejoin();
    system.run(120);

    assertThat(headlinesAfter(before))
        .isNotEmpty()
        .noneMatch(it -> it.contains("Data may be lost"));
  }

  @Test
  void endThatWaitedForItsGroupStatesItsTime() {
    orders.losePrimary();
    orders.promote(2, 8_192);
    system.run(30);
    orders.rejoin();
    system.run(HOUR);
    orders.set(3, NodeState.DOWN);
    orders.lossReviewed = true;
    system.run(60);

    assertThat(system.notifications("chat").getLast().lines())
        .filteredOn(it -> it.contains("Every standby streams"))
        .singleElement()
        .asString()
        .startsWith("At 20 Dec 03:00:30 UTC: ");
  }

  @Test
  void losslessFailoverDoesNotStateAnEarlierLoss() {
    orders.losePrimary();
    orders.promote(2, 8_192);
    orders.rejoin();
    system.run(600);
    int before = system.notifications("chat").size();
    failOver(orders, 3);
    system.run(30);
    orders.rejoin();
    system.run(60);

    assertThat(headlinesAfter(before)).hasSize(3).noneMatch(it -> it.contains("may be lost"));
  }

  @Test
  void adviceNamesAFailoverOnlyWhileItWouldBeAccepted() {
    orders.paused = true;
    orders.losePrimary();
    orders.reach(IncidentPhase.BLOCKED);
    system.run(5);
    assertThat(system.remedy("failover-refused"))
        .contains("Resume")
        .doesNotContain("force a failover");

    orders.paused = false;
    system.run(1);
    assertThat(system.remedy("failover-refused")).contains("force a failover");
  }

  @Test
  void approvalIsOneMessageThatEndsWithItsCommand() {
    OperationBlocker risk =
        new OperationBlocker(
            "loss-not-allowed", "", null, "loss-not-allowed", "Commits may be lost.", List.of());
    orders.proposal =
        new ProposedFailover(
            "orders-3", "us", "at least 2 kB of WAL is at risk", List.of(risk), null);
    orders.losePrimary();
    orders.reach(IncidentPhase.BLOCKED);
    system.run(30);

    assertThat(headlinesAfter(0))
        .singleElement()
        .asString()
        .startsWith("Critical: orders: Writes are down.")
        .contains("The failover to orders-3 in us needs approval: at least 2 kB of WAL is at risk");
    assertThat(system.remedy("needs-approval"))
        .contains("Commits may be lost.")
        .endsWith("run: failover failover orders --target orders-3 --override loss-not-allowed");
  }

  @Test
  void eachLockedOutApplicationIsSent() {
    Condition lockedOut = ReadinessTable.find("application-locked-out").orElseThrow();
    for (String user : List.of("shop", "wiki")) {
      orders.findings.add(
          new Finding(
              lockedOut, lockedOut.severity(), null, user, user, "", null, List.of(), Set.of()));
      system.run(30);
    }

    assertThat(headlinesAfter(0))
        .containsExactly(
            "Critical: orders: Some clients cannot write. shop.",
            "Critical: orders: Some clients cannot write. wiki.");
  }

  private Stream<String> headlinesAfter(int count) {
    return system.notifications("chat").stream().skip(count).map(Notification::headline);
  }

  private void failOverIsolatedPrimary(long commitsAfterFork) {
    orders.losePrimary();
    system.run(4);
    orders.promoteWhilePrimaryRuns(2);
    system.run(35);
    orders.inspectWal(commitsAfterFork);
    system.run(5);
    orders.rejoin();
    system.run(HOUR);
  }

  @Test
  void switchoverWithOneNodeDownAddsNothing() {
    failOver(crm, 2);
    crm.failRejoin();
    system.run(600);
    String before = system.transcript("chat");

    orders.startSwitchover();
    system.run(2);
    orders.promote(2, 0);
    system.run(45);
    orders.rejoin();
    system.run(HOUR);

    assertTranscript("chat", before);
  }

  @Test
  void regionThatFailsDuringARejoinIsReported() {
    failOver(crm, 2);
    orders.startSwitchover();
    orders.promote(2, 0);
    orders.failRejoin();
    system.run(70);

    assertThat(system.transcript("chat")).contains("Critical: Region a is unavailable");
  }

  @Test
  void hostStaysOffForAnHour() {
    failOver(orders, 2);
    orders.failRejoin();
    system.run(HOUR / 2);
    // A failure is not shown during a retry, or by a new leader.
    orders.findings.clear();
    system.run(HOUR / 2);
    orders.rejoin();
    system.run(HOUR);

    assertTranscript(
        "chat",
"""
03:00:01 Critical: orders: Writes are down. Primary orders-1 has failed.
03:00:06 Warning: orders: orders-2 replaced orders-1 as primary: 4 s without writes, no data lost. Writes work.
03:01:09 Warning: orders: orders-1 could not rejoin: No route to host. Writes work.
04:00:04 Resolved: orders: Every standby streams from the new primary. Writes work.
04:00:14 Resolved: orders: Replication is restored on orders-1. Writes work.
""");
  }

  @Test
  void outageContinuesWhileTheNewPrimaryAwaitsAStandby() {
    orders.set(3, NodeState.MAINTENANCE);
    orders.losePrimary();
    orders.reach(IncidentPhase.BLOCKED);
    system.run(20);
    orders.promoteWithoutCommit(2);
    orders.reach(IncidentPhase.AWAITING_STANDBY);
    system.run(20);
    assertThat(system.transcript("chat")).doesNotContain("Writes work", "Resolved");

    orders.rejoin();
    orders.reach(IncidentPhase.WRITABLE);
    system.run(60);
    assertThat(system.transcript("chat").lines().toList().getLast())
        .contains("Resolved", "Writes work");
  }

  @Test
  void secondFailoverIsSentWhileTheFirstIsOpen() {
    failOver(orders, 2);
    system.run(60);
    orders.losePrimary();
    orders.promote(3, 0);
    system.run(30);

    assertTranscript(
        "chat",
"""
03:00:01 Critical: orders: Writes are down. Primary orders-1 has failed.
03:00:06 Warning: orders: orders-2 replaced orders-1 as primary: 4 s without writes, no data lost. Writes work.
03:01:04 Warning: orders: orders-3 replaced orders-2 as primary: 0 ms without writes, no data lost. Writes work.
""");
  }

  @Test
  void failoverLeadsAnOlderWarningAndALostInstanceIsNotResolved() {
    system.instances = List.of(Fleets.follower("fd3", Duration.ofMinutes(1), "c"));
    system.run(2);
    crm.losePrimary();
    crm.promote(2, 0);
    system.run(60);
    crm.rejoin();
    system.run(540);
    system.instances = List.of();
    system.run(HOUR);

    assertTranscript(
        "chat",
"""
03:00:02 Warning: crm: crm-2 replaced crm-1 as primary: 0 ms without writes, no data lost. Writes work. (and 1 more)
03:10:02 Closed: Failover Dashboard instance fd3 has not returned, and is no longer tracked (and 1 more)
""");
  }

  @Test
  void lostRegionWithOneClusterThatCannotFailOver() {
    routeTeam("orders");
    loseRegion();
    crm.reach(IncidentPhase.BLOCKED);
    system.run(8);
    orders.promote(2, 0);
    orders.failRejoin();
    system.run(120);
    crm.promote(2, 8_192);
    system.run(HOUR);
    List.of(orders, crm).forEach(it -> it.set(1, NodeState.FENCED));
    system.run(15);
    // The rejoins stop both nodes again.
    List.of(orders, crm).forEach(it -> it.set(1, NodeState.DOWN));
    system.run(30);
    List.of(orders, crm).forEach(ScriptedCluster::rejoin);
    system.run(HOUR);

    assertTranscript(
        "chat",
"""
03:00:06 Critical: Region a is unavailable. Writes are down and failover is blocked in crm. Writes are down in orders.
03:00:21 Update: Region a is unavailable. Writes are down and failover is blocked in crm. Writes work in orders. Failed over with no data lost: orders.
03:02:10 Update: Region a is unavailable. Data may be lost in crm. Writes work in crm, orders. Failed over with no data lost: orders.
03:02:15 Warning: crm: The failover to crm-2 may have lost acknowledged commits. Review the loss. Writes work.
04:02:20 Resolved: Region a responds again, with 2 of 2 nodes. Data may be lost in crm. Writes work in crm, orders. Failed over with no data lost: orders.
""");
    assertTranscript(
        "orders",
"""
03:00:07 Critical: Region a is unavailable. Writes are down and failover is blocked in crm. Writes are down in orders.
03:00:22 Update: Region a is unavailable. Writes are down and failover is blocked in crm. Writes work in orders. Failed over with no data lost: orders.
03:02:10 Update: Region a is unavailable. Data may be lost in crm. Writes work in crm, orders. Failed over with no data lost: orders.
04:02:20 Resolved: Region a responds again, with 2 of 2 nodes. Data may be lost in crm. Writes work in crm, orders. Failed over with no data lost: orders.
""");
  }

  @Test
  void degradedRegionThenFails() {
    routeTeam("orders");
    var degradation =
        new Degradation(
            FaultLocation.region("a"), "Region a is degraded.", "Commits are slow.", "Evacuate a.");
    system.network =
        new NetworkFacts(
            List.of(
                new RecordedDegradation(
                    new UUID(1, 1), degradation, List.of("crm", "orders"), Duration.ZERO)),
            List.of(),
            List.of(),
            Optional.empty());
    orders.commitTime = Duration.ofSeconds(1);
    system.run(300);
    loseRegion();
    List.of(orders, crm).forEach(it -> it.promote(2, 0));
    system.run(30);
    orders.commitTime = Duration.ofMillis(5);
    system.network = NetworkFacts.NONE;
    system.run(HOUR);

    assertTranscript(
        "chat",
"""
03:00:05 Warning: Region a is degraded. Commits are slow. Evacuate a. Writes work in crm, orders.
03:05:07 Critical: Region a is unavailable. Writes work in crm, orders. Failed over with no data lost: crm, orders.
""");
    assertTranscript("orders", system.transcript("chat"));
  }

  @Test
  void silenceOfOneClusterMutesARegionOnlyForItsTeam() {
    routeTeam("orders");
    system.silences.add(
        new AlertSilence(
            new UUID(0, 0), teamScope("orders"), Instant.EPOCH, Instant.MAX, "admin", "new disks"));
    loseRegion();
    system.run(10);

    assertTranscript(
        "chat",
"""
03:00:07 Critical: Region a is unavailable. Writes are down in crm, orders.
""");
    assertTranscript("orders", "");
  }

  private void failOver(ScriptedCluster cluster, int target) {
    cluster.losePrimary();
    system.run(4);
    cluster.promote(target, 0);
  }

  private void loseRegion() {
    List.of(orders, crm).forEach(ScriptedCluster::losePrimary);
    system.run(2);
  }

  private void routeTeam(String team) {
    system.channels.put(team, ChannelType.SLACK);
    system.routes.add(new AlertRoute(teamScope(team), List.of(team), false, null));
    system.routes.add(new AlertRoute(null, List.of("chat"), false, null));
  }

  private static AlertScope teamScope(String team) {
    return new AlertScope(List.of(), List.of(), List.of("team:" + team), List.of(), List.of());
  }

  private void assertTranscript(String channel, String expected) {
    assertThat(system.transcript(channel)).isEqualTo(expected);
  }
}
