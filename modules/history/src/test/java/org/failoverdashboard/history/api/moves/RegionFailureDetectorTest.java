package org.failoverdashboard.history.api.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;
import static org.failoverdashboard.fixtures.Records.with;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.moves.RegionFailureDetector.Loss;
import org.failoverdashboard.history.api.moves.RegionMoveReport.Outage;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RegionFailureDetectorTest {
  static final Instant START_TIME = Instant.parse("2026-12-01T12:00:00Z");
  private static final Instant THREE_HOURS_LATER = START_TIME.plus(Duration.ofHours(3));

  private final RegionFailureDetector regions =
      new RegionFailureDetector(
          List.of(region("eu-1", "eu"), region("eu-2", "eu"), region("us-1", "us-1")), List.of());

  @Test
  void groupsSimultaneousRegionFailuresIntoOneReport() {
    Incident ledgerFailover = failoverIncident("ledger", "eu-1", 0, 900);
    Incident shopFailover = failoverIncident("shop", "eu-1", 2_000, 1_200);
    Incident blockedIncident = blockedIncident("stuck", "eu-1", 1_000);
    Incident otherRegionFailover = failoverIncident("far", "us-1", 500, 100);

    Loss loss =
        detectSingleLoss(shopFailover, otherRegionFailover, blockedIncident, ledgerFailover);

    RegionMove move = loss.move();
    assertThat(move.kind()).isEqualTo(RegionMove.Kind.LOSS);
    assertThat(move.place()).isEqualTo("eu-1");
    assertThat(move.requestedAt()).as("the first sign").isEqualTo(START_TIME);
    assertThat(move.state()).isEqualTo(Progress.LEFT_BEHIND);
    assertThat(move.clusters())
        .extracting(Member::cluster, Member::state, Member::primary)
        .containsExactly(
            tuple("ledger", State.MOVED, "ledger-b"),
            tuple("stuck", State.NOT_MOVED, "stuck-a"),
            tuple("shop", State.MOVED, "shop-b"));
    assertThat(move.clusters().get(1).said()).isEqualTo("the cluster is paused");

    RegionMoveReport report = RegionMoveReport.of(loss, THREE_HOURS_LATER);
    assertThat(report.lastWritableMs()).isEqualTo(3_200);
    assertThat(report.left()).isEqualTo(1);
  }

  @Test
  void groupsRegionsOfSameFailureDomain() {
    RegionMove loss =
        detectSingleLoss(
                failoverIncident("a", "eu-1", 0, 9), failoverIncident("b", "eu-2", 9_000, 9))
            .move();

    assertThat(loss.place()).isEqualTo("eu");
    assertThat(loss.regions()).containsExactly("eu-1", "eu-2");
    assertThat(loss.state()).isEqualTo(Progress.DONE);
  }

  @Test
  void singleLateOrRecoveredFailuresAreNoRegionFailure() {
    assertThat(detectLosses(failoverIncident("a", "eu-1", 0, 9))).isEmpty();
    assertThat(
            detectLosses(
                failoverIncident("a", "eu-1", 0, 9), failoverIncident("b", "eu-1", 10_001, 9)))
        .isEmpty();
    assertThat(detectLosses(recoveredIncident("a", "eu-1", 0), recoveredIncident("b", "eu-1", 0)))
        .isEmpty();
  }

  @Test
  void deliberateRegionFailureIsDrillUnlessOtherClustersFail() {
    Incident ledgerFailover = asDrill(failoverIncident("ledger", "eu-1", 0, 900));
    Incident shopFailover = asDrill(failoverIncident("shop", "eu-1", 300, 1_200));

    RegionMove drill =
        detectSingleLoss(ledgerFailover, shopFailover, requestedDrill("moved", 90)).move();

    assertThat(drill.drill()).isTrue();
    assertThat(drill.clusters()).extracting(Member::cluster).containsExactly("ledger", "shop");
    assertThat(
            detectSingleLoss(ledgerFailover, shopFailover, failoverIncident("real", "eu-1", 0, 9))
                .move()
                .drill())
        .isFalse();
  }

  /**
   * Patroni or an operator may have promoted another node, which Failover Dashboard then adopted.
   */
  @Test
  void dataLossIsUnknownAfterPossibleExternalPromotion() {
    Loss loss =
        detectSingleLoss(
            recoveredIncident("back", "eu-1", 0), failoverIncident("other", "eu-1", 0, 9));

    assertThat(loss.move().clusters())
        .extracting(Member::state, Member::primary)
        .containsExactly(tuple(State.RECOVERED, null), tuple(State.MOVED, "other-b"));
    assertThat(RegionMoveReport.of(loss, THREE_HOURS_LATER).outages().getFirst())
        .isEqualTo(new Outage("back", 4_000L, null, null, START_TIME.plusSeconds(4)));
  }

  @Test
  void ongoingOutageLastsUntilNow() {
    Loss loss =
        detectSingleLoss(
            failoverIncident("a", "eu-1", 0, 9),
            blockedIncident("b", "eu-1", 0),
            deletedClusterIncident("c", "eu-1", 0));

    RegionMoveReport report = RegionMoveReport.of(loss, THREE_HOURS_LATER);

    assertThat(report.longestMs())
        .isEqualTo(Duration.between(START_TIME, THREE_HOURS_LATER).toMillis());
    assertThat(report.outages())
        .extracting(Outage::rtoMs, Outage::writableAt)
        .containsExactly(
            tuple(9L, START_TIME.plusMillis(9)),
            tuple(report.longestMs(), null),
            tuple(null, null));
  }

  @Test
  void clusterReportedBySeveralInstancesHasOneRow() {
    Incident failover = failoverIncident("a", "eu-1", 10, 900);
    Incident blockedDuplicate = blockedIncident("a", "eu-1", 20);
    Incident before = blockedIncident("b", "eu-1", 0);
    Incident latestIncident = blockedIncident("b", "eu-1", 30);

    Loss loss = detectSingleLoss(failover, blockedDuplicate, before, latestIncident);

    assertThat(loss.move().clusters())
        .extracting(Member::incident)
        .containsExactly(latestIncident.id(), failover.id());
    assertThat(loss.incidents()).as("any finds the report").hasSize(4);
  }

  @Test
  void laterEventsOfBlockedClustersDoNotExtendFailure() {
    Incident repeatedIncident =
        incident(
            "b",
            "eu-1",
            Incident.State.BLOCKED,
            START_TIME,
            null,
            null,
            phase(IncidentPhase.SUSPECTED, START_TIME, "it is silent"),
            phase(IncidentPhase.BLOCKED, START_TIME.plusMillis(300), "the cluster is paused"),
            phase(IncidentPhase.BLOCKED, START_TIME.plusSeconds(7_000), "no standby answers"));

    assertThat(
            detectSingleLoss(failoverIncident("a", "eu-1", 0, 900), repeatedIncident)
                .move()
                .endedAt())
        .isEqualTo(START_TIME.plusMillis(900));
    assertThat(
            detectSingleLoss(
                    failoverIncident("a", "eu-1", 0, 900), deletedClusterIncident("c", "eu-1", 0))
                .move()
                .endedAt())
        .isEqualTo(START_TIME.plusSeconds(60));
  }

  @Test
  void unconfirmedFailureCountsAsWaitingForOneMinute() {
    Incident suspectedIncident =
        incident(
            "b",
            "eu-1",
            Incident.State.RUNNING,
            START_TIME,
            null,
            null,
            phase(IncidentPhase.SUSPECTED, START_TIME, "it is silent"));
    List<Incident> incidents = List.of(failoverIncident("a", "eu-1", 0, 900), suspectedIncident);

    RegionMove beforeTimeout =
        regions.detect(incidents, START_TIME.plusSeconds(59)).getFirst().move();
    RegionMove afterTimeout =
        regions.detect(incidents, START_TIME.plusSeconds(60)).getFirst().move();

    assertThat(beforeTimeout.state()).isEqualTo(Progress.MOVING);
    assertThat(beforeTimeout.clusters())
        .extracting(Member::state, Member::said)
        .contains(tuple(State.WAITING, "it is silent"));
    assertThat(afterTimeout.state()).isEqualTo(Progress.LEFT_BEHIND);
    assertThat(afterTimeout.clusters())
        .extracting(Member::said)
        .contains(
            "no standby was promoted because the failure was not confirmed; first symptom: it is silent");
  }

  @Test
  void clusterInCooldownCountsAsWaiting() {
    Incident cooldownIncident =
        with(blockedIncident("b", "eu-1", 0), Incident::actsAt, START_TIME.plusSeconds(120));
    List<Incident> incidents = List.of(failoverIncident("a", "eu-1", 0, 900), cooldownIncident);

    RegionMove beforeTimeout =
        regions.detect(incidents, START_TIME.plusSeconds(119)).getFirst().move();

    assertThat(beforeTimeout.clusters()).extracting(Member::state).contains(State.WAITING);
    assertThat(beforeTimeout.endedAt()).isNull();
    assertThat(regions.detect(incidents, THREE_HOURS_LATER).getFirst().move().state())
        .isEqualTo(Progress.LEFT_BEHIND);
  }

  private List<Loss> detectLosses(Incident... incidents) {
    return regions.detect(List.of(incidents), THREE_HOURS_LATER);
  }

  private Loss detectSingleLoss(Incident... incidents) {
    List<Loss> losses = detectLosses(incidents);
    assertThat(losses).hasSize(1);
    return losses.getFirst();
  }

  private static Region region(String code, String domain) {
    return new Region(code, code, 0, 0, domain, List.of(), 1);
  }

  static Incident failoverIncident(String cluster, String region, long afterMs, long rtoMs) {
    Instant from = START_TIME.plusMillis(afterMs);
    return incident(
        cluster,
        region,
        Incident.State.RESOLVED,
        from,
        from.plusMillis(rtoMs + 500),
        rtoMs,
        phase(IncidentPhase.SUSPECTED, from, "it is silent"),
        phase(IncidentPhase.WRITABLE, from.plusMillis(rtoMs), "it writes"));
  }

  private static Incident blockedIncident(String cluster, String region, long afterMs) {
    Incident.Phase last =
        phase(IncidentPhase.BLOCKED, START_TIME.plusMillis(afterMs + 300), "the cluster is paused");
    return incidentWithoutFailover(cluster, region, afterMs, Incident.State.BLOCKED, last);
  }

  private static Incident recoveredIncident(String cluster, String region, long afterMs) {
    Incident.Phase last =
        phase(IncidentPhase.RECOVERED, START_TIME.plusMillis(afterMs + 4_000), "it answers");
    return incidentWithoutFailover(cluster, region, afterMs, Incident.State.RECOVERED, last);
  }

  private static Incident deletedClusterIncident(String cluster, String region, long afterMs) {
    Incident.Phase last =
        phase(
            IncidentPhase.CLOSED,
            START_TIME.plusMillis(afterMs + 5_000_000),
            "the cluster was deleted");
    return incidentWithoutFailover(cluster, region, afterMs, Incident.State.CLOSED, last);
  }

  private static Incident incidentWithoutFailover(
      String cluster, String region, long afterMs, Incident.State state, Incident.Phase last) {
    Instant from = START_TIME.plusMillis(afterMs);
    return incident(
        cluster,
        region,
        state,
        from,
        state == Incident.State.BLOCKED ? null : last.at(),
        null,
        phase(IncidentPhase.SUSPECTED, from, "it is silent"),
        last);
  }

  private static Incident.Phase phase(IncidentPhase phase, Instant at, String reason) {
    return new Incident.Phase(phase, at, 0, reason);
  }

  private static Incident incident(
      String cluster,
      String region,
      Incident.State state,
      Instant from,
      @Nullable Instant to,
      @Nullable Long rtoMs,
      Incident.Phase... phases) {
    boolean failedOver = state == Incident.State.RESOLVED;
    Incident incident =
        new Incident(
            new UUID(from.toEpochMilli() << 16, cluster.hashCode()),
            cluster,
            Incident.Kind.FAILOVER,
            state,
            from,
            to,
            cluster + "-a",
            failedOver ? cluster + "-b" : null,
            rtoMs,
            failedOver ? 0L : null,
            List.of(phases));
    incident = with(incident, Incident::lossExcluded, failedOver ? true : null);
    return with(incident, Incident::region, region);
  }

  /** Returns a drill that a user requested. */
  static Incident requestedDrill(String cluster, long rtoMs) {
    Incident.Phase requestPhase = phase(IncidentPhase.REQUESTED, START_TIME, "to see");
    return with(
        asDrill(
            incident(
                cluster,
                "eu-1",
                Incident.State.RESOLVED,
                START_TIME,
                START_TIME,
                rtoMs,
                requestPhase)),
        Incident::planned,
        true);
  }

  static Incident asDrill(Incident incident) {
    return with(incident, Incident::kind, Incident.Kind.DRILL);
  }
}
