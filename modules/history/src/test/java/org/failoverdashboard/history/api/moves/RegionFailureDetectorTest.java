package org.failoverdashboard.history.api.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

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
  static final Instant AT = Instant.parse("2026-12-01T12:00:00Z");
  private static final Instant LATER = AT.plus(Duration.ofHours(3));

  private final RegionFailureDetector regions =
      new RegionFailureDetector(
          List.of(region("eu-1", "eu"), region("eu-2", "eu"), region("us-1", "us-1")), List.of());

  @Test
  void whatOneRegionLostTogetherIsOneReport() {
    Incident ledger = replaced("ledger", "eu-1", 0, 900);
    Incident shop = replaced("shop", "eu-1", 2_000, 1_200);
    Incident stuck = blocked("stuck", "eu-1", 1_000);
    Incident elsewhere = replaced("far", "us-1", 500, 100);

    Loss loss = only(shop, elsewhere, stuck, ledger);

    RegionMove move = loss.move();
    assertThat(move.kind()).isEqualTo(RegionMove.Kind.LOSS);
    assertThat(move.place()).isEqualTo("eu-1");
    assertThat(move.orderedAt()).as("the first sign").isEqualTo(AT);
    assertThat(move.state()).isEqualTo(Progress.LEFT_BEHIND);
    assertThat(move.clusters())
        .extracting(Member::cluster, Member::state, Member::primary)
        .containsExactly(
            tuple("ledger", State.MOVED, "ledger-b"),
            tuple("stuck", State.LEFT, "stuck-a"),
            tuple("shop", State.MOVED, "shop-b"));
    assertThat(move.clusters().get(1).said()).isEqualTo("the cluster is paused");

    RegionMoveReport report = RegionMoveReport.of(loss, LATER);
    assertThat(report.lastWritableMs()).isEqualTo(3_200);
    assertThat(report.left()).isEqualTo(1);
  }

  @Test
  void regionsThatMayFailTogetherAreOneLoss() {
    RegionMove loss = only(replaced("a", "eu-1", 0, 9), replaced("b", "eu-2", 9_000, 9)).move();

    assertThat(loss.place()).isEqualTo("eu");
    assertThat(loss.regions()).containsExactly("eu-1", "eu-2");
    assertThat(loss.state()).isEqualTo(Progress.DONE);
  }

  @Test
  void oneClusterAloneOrLaterOrASuspicionThatPassedIsNone() {
    assertThat(among(replaced("a", "eu-1", 0, 9))).isEmpty();
    assertThat(among(replaced("a", "eu-1", 0, 9), replaced("b", "eu-1", 10_001, 9))).isEmpty();
    assertThat(among(passed("a", "eu-1", 0), passed("b", "eu-1", 0))).isEmpty();
  }

  @Test
  void aRegionThatFailedOnPurposeIsADrillUnlessMoreWasLost() {
    Incident ledger = onPurpose(replaced("ledger", "eu-1", 0, 900));
    Incident shop = onPurpose(replaced("shop", "eu-1", 300, 1_200));

    RegionMove drill = only(ledger, shop, ordered("moved", 90)).move();

    assertThat(drill.drill()).isTrue();
    assertThat(drill.clusters()).extracting(Member::cluster).containsExactly("ledger", "shop");
    assertThat(only(ledger, shop, replaced("real", "eu-1", 0, 9)).move().drill()).isFalse();
  }

  /** Patroni, or somebody, may have promoted another node, which the program adopted. */
  @Test
  void whatWasLostWhereOthersMayHavePromotedIsUnknown() {
    Loss loss = only(passed("back", "eu-1", 0), replaced("other", "eu-1", 0, 9));

    assertThat(loss.move().clusters())
        .extracting(Member::state, Member::primary)
        .containsExactly(tuple(State.CAME_BACK, null), tuple(State.MOVED, "other-b"));
    assertThat(RegionMoveReport.of(loss, LATER).outages().getFirst())
        .isEqualTo(new Outage("back", 4_000L, null, null, AT.plusSeconds(4)));
  }

  @Test
  void whoeverIsStillDownIsOutUntilNow() {
    Loss loss = only(replaced("a", "eu-1", 0, 9), blocked("b", "eu-1", 0), deleted("c", "eu-1", 0));

    RegionMoveReport report = RegionMoveReport.of(loss, LATER);

    assertThat(report.longestMs()).isEqualTo(Duration.between(AT, LATER).toMillis());
    assertThat(report.outages())
        .extracting(Outage::rtoMs, Outage::writableAt)
        .containsExactly(
            tuple(9L, AT.plusMillis(9)), tuple(report.longestMs(), null), tuple(null, null));
  }

  @Test
  void aClusterOfWhichSeveralObserversToldHasOneRow() {
    Incident seen = replaced("a", "eu-1", 10, 900);
    Incident blind = blocked("a", "eu-1", 20);
    Incident before = blocked("b", "eu-1", 0);
    Incident latest = blocked("b", "eu-1", 30);

    Loss loss = only(seen, blind, before, latest);

    assertThat(loss.move().clusters())
        .extracting(Member::incident)
        .containsExactly(latest.id(), seen.id());
    assertThat(loss.incidents()).as("any finds the report").hasSize(4);
  }

  @Test
  void whatIsToldLaterOfThoseLeftBehindMakesNoLossLonger() {
    Incident again =
        incident(
            "b",
            "eu-1",
            Incident.State.BLOCKED,
            AT,
            null,
            null,
            phase(IncidentPhase.SUSPECTED, AT, "it is silent"),
            phase(IncidentPhase.BLOCKED, AT.plusMillis(300), "the cluster is paused"),
            phase(IncidentPhase.BLOCKED, AT.plusSeconds(7_000), "no standby answers"));

    assertThat(only(replaced("a", "eu-1", 0, 900), again).move().endedAt())
        .isEqualTo(AT.plusMillis(900));
    assertThat(only(replaced("a", "eu-1", 0, 900), deleted("c", "eu-1", 0)).move().endedAt())
        .isEqualTo(AT.plusSeconds(60));
  }

  @Test
  void unconfirmedFailureCountsAsWaitingForOneMinute() {
    Incident suspected =
        incident(
            "b",
            "eu-1",
            Incident.State.RUNNING,
            AT,
            null,
            null,
            phase(IncidentPhase.SUSPECTED, AT, "it is silent"));
    List<Incident> both = List.of(replaced("a", "eu-1", 0, 900), suspected);

    RegionMove early = regions.detect(both, AT.plusSeconds(59)).getFirst().move();
    RegionMove late = regions.detect(both, AT.plusSeconds(60)).getFirst().move();

    assertThat(early.state()).isEqualTo(Progress.MOVING);
    assertThat(early.clusters())
        .extracting(Member::state, Member::said)
        .contains(tuple(State.WAITING, "it is silent"));
    assertThat(late.state()).isEqualTo(Progress.LEFT_BEHIND);
    assertThat(late.clusters())
        .extracting(Member::said)
        .contains(
            "no standby was promoted because the failure was not confirmed; first symptom: it is silent");
  }

  @Test
  void whoeverWillBeReplacedAfterACoolDownWaitsForIt() {
    Incident cooling =
        incident(
            "b",
            "eu-1",
            Incident.State.BLOCKED,
            AT,
            null,
            null,
            AT.plusSeconds(120),
            phase(IncidentPhase.SUSPECTED, AT, "it is silent"),
            phase(IncidentPhase.BLOCKED, AT.plusMillis(300), "it was failed over lately"));
    List<Incident> both = List.of(replaced("a", "eu-1", 0, 900), cooling);

    RegionMove early = regions.detect(both, AT.plusSeconds(119)).getFirst().move();

    assertThat(early.clusters()).extracting(Member::state).contains(State.WAITING);
    assertThat(early.endedAt()).isNull();
    assertThat(regions.detect(both, LATER).getFirst().move().state())
        .isEqualTo(Progress.LEFT_BEHIND);
  }

  private List<Loss> among(Incident... incidents) {
    return regions.detect(List.of(incidents), LATER);
  }

  private Loss only(Incident... incidents) {
    List<Loss> losses = among(incidents);
    assertThat(losses).hasSize(1);
    return losses.getFirst();
  }

  private static Region region(String code, String domain) {
    return new Region(code, code, 0, 0, domain, List.of(), 1);
  }

  static Incident replaced(String cluster, String region, long afterMs, long rtoMs) {
    Instant from = AT.plusMillis(afterMs);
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

  private static Incident blocked(String cluster, String region, long afterMs) {
    Incident.Phase last =
        phase(IncidentPhase.BLOCKED, AT.plusMillis(afterMs + 300), "the cluster is paused");
    return unreplaced(cluster, region, afterMs, Incident.State.BLOCKED, last);
  }

  private static Incident passed(String cluster, String region, long afterMs) {
    Incident.Phase last =
        phase(IncidentPhase.RECOVERED, AT.plusMillis(afterMs + 4_000), "it answers");
    return unreplaced(cluster, region, afterMs, Incident.State.RECOVERED, last);
  }

  private static Incident deleted(String cluster, String region, long afterMs) {
    Incident.Phase last =
        phase(IncidentPhase.CLOSED, AT.plusMillis(afterMs + 5_000_000), "the cluster was deleted");
    return unreplaced(cluster, region, afterMs, Incident.State.CLOSED, last);
  }

  private static Incident unreplaced(
      String cluster, String region, long afterMs, Incident.State state, Incident.Phase last) {
    Instant from = AT.plusMillis(afterMs);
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
    return incident(cluster, region, state, from, to, rtoMs, null, phases);
  }

  private static Incident incident(
      String cluster,
      String region,
      Incident.State state,
      Instant from,
      @Nullable Instant to,
      @Nullable Long rtoMs,
      @Nullable Instant actsAt,
      Incident.Phase... phases) {
    boolean replaced = state == Incident.State.RESOLVED;
    return new Incident(
        new UUID(from.toEpochMilli() << 16, cluster.hashCode()),
        cluster,
        Incident.Kind.FAILOVER,
        state,
        from,
        to,
        cluster + "-a",
        replaced ? cluster + "-b" : null,
        rtoMs,
        replaced ? 0L : null,
        List.of(phases),
        replaced ? true : null,
        actsAt,
        null,
        region);
  }

  /** A drill by an order. */
  static Incident ordered(String cluster, long rtoMs) {
    Incident.Phase order = phase(IncidentPhase.ORDERED, AT, "to see");
    return onPurpose(incident(cluster, "eu-1", Incident.State.RESOLVED, AT, AT, rtoMs, order));
  }

  static Incident onPurpose(Incident incident) {
    return new Incident(
        incident.id(),
        incident.cluster(),
        Incident.Kind.DRILL,
        incident.state(),
        incident.startedAt(),
        incident.endedAt(),
        incident.oldPrimary(),
        incident.newPrimary(),
        incident.rtoMs(),
        incident.rpoBytes(),
        incident.phases(),
        incident.lossExcluded(),
        incident.actsAt(),
        incident.holder(),
        incident.region());
  }
}
