package org.failoverdashboard.history.domain.incidents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incident.Kind;
import org.failoverdashboard.history.api.incidents.Incident.Phase;
import org.failoverdashboard.history.api.incidents.Incident.State;
import org.failoverdashboard.history.api.incidents.ReliabilityReport.ClusterReliability;
import org.failoverdashboard.history.api.incidents.ReliabilityReport.Distribution;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReliabilityProjectionTest {
  private static final Instant FROM = Instant.parse("2026-11-01T00:00:00Z");
  private static final Duration PERIOD = Duration.ofDays(10);
  private static final Instant TO = FROM.plus(PERIOD);

  private final ReliabilityProjection projection =
      new ReliabilityProjection(
          FROM,
          TO,
          cluster -> cluster.equals("lax") ? 0.9 : 0.999,
          _ -> TimeRanges.between(FROM, TO),
          TO.plusSeconds(60));

  @Test
  void clusterWithoutIncidentsIsFullyAvailable() {
    ClusterReliability reliability = projection.of(List.of("quiet"), List.of()).getFirst();

    assertThat(reliability.availability()).isEqualTo(1);
    assertThat(reliability.budgetMs()).isEqualTo(864_000);
    assertThat(reliability.budgetLeftMs()).isEqualTo(864_000);
    assertThat(reliability.mttrMs()).isNull();
    assertThat(reliability.rtoMs()).isNull();
  }

  @Test
  void availabilityCountsOnlyMonitoredTime() {
    TimeRanges monitored = TimeRanges.between(TO.minus(Duration.ofMinutes(28)), TO.plusSeconds(60));
    ClusterReliability result =
        reliability(monitored, failover(TO.minusSeconds(600), 180_000L, 200));

    assertThat(result.monitoredMs()).isEqualTo(1_680_000);
    assertThat(result.availability()).isCloseTo(25.0 / 28, within(1e-12));
    assertThat(result.budgetMs()).isEqualTo(1_680);
  }

  @Test
  void outageOutsideMonitoredTimeIsNotCounted() {
    ClusterReliability result = reliability(new TimeRanges(List.of()), failover(FROM, 5_000L, 5));

    assertThat(result.monitoredMs()).isZero();
    assertThat(result.downtimeMs()).isZero();
    assertThat(result.availability()).isEqualTo(1);
  }

  private static ClusterReliability reliability(TimeRanges monitored, Incident incident) {
    return new ReliabilityProjection(FROM, TO, _ -> 0.999, _ -> monitored, TO)
        .of(List.of(), List.of(incident))
        .getFirst();
  }

  @Test
  void eachClusterIsMeasuredAgainstItsOwnObjective() {
    List<ClusterReliability> results = projection.of(List.of("lax", "quiet"), List.of());

    assertThat(results).extracting(ClusterReliability::objective).containsExactly(0.9, 0.999);
    assertThat(results)
        .extracting(ClusterReliability::budgetMs)
        .containsExactly(86_400_000L, 864_000L);
  }

  @Test
  void outageLastsFromSuspicionToFirstWrite() {
    ClusterReliability result = reliabilityOf(failover(FROM.plusSeconds(100), 4_000L, 60));

    assertThat(result.downtimeMs()).isEqualTo(4_000);
    assertThat(result.budgetLeftMs()).isEqualTo(860_000);
    assertThat(result.availability()).isCloseTo(1 - 4_000.0 / PERIOD.toMillis(), within(1e-12));
    assertThat(result.mttrMs()).isEqualTo(60_000);
    assertThat(result.byCause()).isEqualTo(Map.of("FAILOVER", 1));
  }

  @Test
  void outagesAreMergedAndClippedToPeriod() {
    ClusterReliability result =
        reliabilityOf(
            failover(FROM.minusSeconds(2), 5_000L, 5),
            failover(FROM.plusSeconds(2), 3_000L, 5),
            failover(TO.minusSeconds(1), 9_000L, 9),
            failover(FROM.minusSeconds(500), 5_000L, 5));

    assertThat(result.downtimeMs()).isEqualTo(5_000 + 1_000);
    assertThat(result.incidents()).isEqualTo(3);
  }

  @Test
  void writeStallCountsAsOutage() {
    ClusterReliability result =
        reliabilityOf(
            incident(
                Kind.STALL, State.RECOVERED, FROM.plusSeconds(10), FROM.plusSeconds(40), null));

    assertThat(result.downtimeMs()).isEqualTo(30_000);
    assertThat(result.mttrMs()).isEqualTo(30_000);
    assertThat(result.byCause()).isEqualTo(Map.of("STALL", 1));
  }

  @Test
  void ongoingOutageLastsUntilNow() {
    ClusterReliability result =
        reliabilityOf(incident(Kind.FAILOVER, State.BLOCKED, TO.minusSeconds(7), null, null));

    assertThat(result.downtimeMs()).isEqualTo(7_000);
    assertThat(result.mttrMs()).isNull();
  }

  @Test
  void switchoverOutageStartsAtQuiesce() {
    Instant start = FROM.plusSeconds(10);
    Incident completedSwitchover =
        incident(
            Kind.SWITCHOVER,
            State.RESOLVED,
            start,
            start.plusSeconds(30),
            40L,
            phase(IncidentPhase.REQUESTED, start),
            phase(IncidentPhase.QUIESCED, start.plusSeconds(1)));
    Incident abortedSwitchover =
        incident(Kind.SWITCHOVER, State.RESTORED, start, start.plusSeconds(5), null);

    ClusterReliability result = reliabilityOf(completedSwitchover, abortedSwitchover);

    assertThat(result.downtimeMs()).isEqualTo(40);
    assertThat(result.mttrMs()).isNull();
    assertThat(result.byCause()).isEqualTo(Map.of("SWITCHOVER", 2));
  }

  @Test
  void drillOutageIsAttributedToFailoverOrSwitchover() {
    Instant start = FROM.plusSeconds(10);

    assertThat(
            reliabilityOf(incident(Kind.DRILL, State.RESOLVED, start, start.plusSeconds(9), 700L)))
        .extracting(ClusterReliability::downtimeMs)
        .isEqualTo(700L);
    assertThat(
            reliabilityOf(
                incident(
                    Kind.DRILL,
                    State.RESTORED,
                    start,
                    start.plusSeconds(9),
                    null,
                    phase(IncidentPhase.REQUESTED, start))))
        .extracting(ClusterReliability::downtimeMs)
        .isEqualTo(0L);
  }

  @Test
  void percentilesUseNearestRank() {
    Incident[] incidents = new Incident[20];
    for (int i = 0; i < incidents.length; i++) {
      incidents[i] = failover(FROM.plusSeconds(1_000L * i), 100L * (i + 1), 5);
    }

    assertThat(reliabilityOf(incidents).rtoMs())
        .isEqualTo(new Distribution(20, 1_000, 1_900, 2_000));
  }

  @Test
  void selfRecoveryCountsAsSeparateOutageCause() {
    ClusterReliability result =
        reliabilityOf(
            incident(
                Kind.FAILOVER, State.RECOVERED, FROM.plusSeconds(1), FROM.plusSeconds(4), null));

    assertThat(result.byCause()).isEqualTo(Map.of("RECOVERED", 1));
    assertThat(result.downtimeMs()).isEqualTo(3_000);
  }

  private ClusterReliability reliabilityOf(Incident... incidents) {
    return projection.of(List.of(), List.of(incidents)).getFirst();
  }

  private static Incident failover(Instant start, Long rtoMs, int seconds) {
    return incident(Kind.FAILOVER, State.RESOLVED, start, start.plusSeconds(seconds), rtoMs);
  }

  private static Incident incident(
      Kind kind,
      State state,
      Instant from,
      @Nullable Instant to,
      @Nullable Long rtoMs,
      Phase... phases) {
    return new Incident(
        new UUID(from.toEpochMilli() << 16 | 0x7000, Long.MIN_VALUE),
        "orders",
        kind,
        state,
        from,
        to,
        "a",
        "b",
        rtoMs,
        rtoMs == null ? null : 0L,
        List.of(phases));
  }

  private static Phase phase(IncidentPhase phase, Instant time) {
    return new Phase(phase, time, 0, "because");
  }
}
