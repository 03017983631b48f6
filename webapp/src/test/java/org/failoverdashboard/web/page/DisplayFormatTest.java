package org.failoverdashboard.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.charts.Chart;
import org.failoverdashboard.history.api.charts.Chart.Band;
import org.failoverdashboard.history.api.charts.Chart.Point;
import org.failoverdashboard.history.api.charts.SampleResolution;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentReport.NodeLag;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

class DisplayFormatTest {
  private static final Instant START = Instant.parse("2026-11-24T03:14:07.123Z");

  private final DisplayFormat displayFormat = new DisplayFormat();

  @ParameterizedTest
  @CsvSource({
    "access.denied, Access denied",
    "access.person.signed-out, User signed out",
    "access.password.wrong, Sign-in failed",
    "inventory.node_changed, Node changed",
    "fleet.storm_brake_released, Circuit breaker released"
  })
  void namesEventTypes(String type, String label) {
    assertThat(displayFormat.eventType(type)).isEqualTo(label);
  }

  @Test
  void formatsStoredEnumNamesAsDisplayLabels() {
    assertThat(displayFormat.actorKind("observer")).isEqualTo("instance");
    assertThat(displayFormat.actorKind("person")).isEqualTo("user");
    assertThat(displayFormat.actorKind("rule")).isEqualTo("rule");
    assertThat(displayFormat.constant("BLOCKED")).isEqualTo("Waiting");
  }

  @Test
  void formatsNumbersAndTimes() {
    assertThat(displayFormat.utc(START)).isEqualTo("2026-11-24 03:14:07.123 UTC");
    assertThat(displayFormat.millis(12480.4)).isEqualTo("12.5 s");
    assertThat(displayFormat.bytes(0L)).isEqualTo("0 B");
    assertThat(displayFormat.bytes(16_794)).isEqualTo("16.4 kB");
    assertThat(displayFormat.lasting(START, START.plusMillis(2_540))).isEqualTo("2.5 s");
    assertThat(displayFormat.lasting(START, START.plusSeconds(200))).isEqualTo("3 min 20 s");
    assertThat(displayFormat.lasting(START, START.plusSeconds(7_320))).isEqualTo("2 h 2 min");
    assertThat(displayFormat.constant("STREAMING_AGAIN")).isEqualTo("Streaming again");
    assertThat(displayFormat.constant(IncidentPhase.REQUESTED)).isEqualTo("Requested");
    assertThat(displayFormat.lasting(START, null)).isEqualTo("–");
  }

  @Test
  void chartShowsUnknownLagAsGapAndOutageAsBar() {
    Point knownLag = point(0, 1, new Band(1, 1, 2, 2));
    Point peakLag = point(1, 1, new Band(1, 1, 4, 4));
    Point outage = point(2, 0, null);
    Point after = point(3, 1, new Band(0, 0, 0, 0));

    LagSvg svg = lagSvg(knownLag, peakLag, outage, after);

    assertThat(svg.getGreatest()).isEqualTo(4.0);
    assertThat(svg.getLine()).isEqualTo("M0.0 30.0L72.0 1.0M216.0 59.0");
    assertThat(svg.getOutages()).isEqualTo("M144.0 0.0h72.0 v60 h-72.0 z");
  }

  /** Of long ago the hour alone is kept in which the whole incident lies. */
  @Test
  void singleSampleSpansWholeIncident() {
    assertThat(lagSvg(point(0, 1, new Band(1, 1, 2, 2))).getLine()).isEqualTo("M0.0 1.0h720");
    assertThat(lagSvg(point(0, 0, null)).getLine()).isEmpty();
  }

  @Test
  void rpoIsUnknownWhenPromotionRecordedNoLossEstimate() {
    assertThat(displayFormat.rpo(incident(null, null))).isEqualTo("–");
    assertThat(displayFormat.rpo(incident("orders-us", null))).isEqualTo("unknown");
    assertThat(displayFormat.rpo(incident("orders-us", 0L))).isEqualTo("0 B");
  }

  @Test
  void rpoIsLowerBoundWhenLossIsNotExcluded() {
    assertThat(displayFormat.rpo(incident("orders-us", null, false))).isEqualTo("loss possible");
    assertThat(displayFormat.rpo(incident("orders-us", 0L, false))).isEqualTo("loss possible");
    assertThat(displayFormat.rpo(incident("orders-us", 16_794L, false)))
        .isEqualTo("at least 16.4 kB");
  }

  @Test
  void rpoIsTheLimitOfABoundedLoss() {
    Incident bounded = with(incident("orders-us", 7L, false), Incident::lossLimitBytes, 16L << 20);

    assertThat(displayFormat.rpo(bounded)).isEqualTo("at most 16.0 MB");
  }

  /** The live pages are tested against the same table. */
  @ParameterizedTest
  @CsvFileSource(
      files = "src/main/frontend/test/incident-courses.csv",
      delimiter = '|',
      numLinesToSkip = 1)
  void namesEachCourseOfAnIncident(
      Incident.Kind kind, Incident.State state, String fact, String label, String headline) {
    boolean running = state == Incident.State.RUNNING || state == Incident.State.BLOCKED;
    Incident incident =
        with(incidentWithoutPromotion(state, running ? null : START), Incident::kind, kind);
    incident = with(incident, Incident::newPrimary, fact.equals("promoted") ? "us" : null);
    incident = with(incident, Incident::oldPrimary, "eu");
    incident = with(incident, Incident::planned, fact.equals("planned"));
    incident = with(incident, Incident::falseAlarm, fact.equals("false_alarm"));
    incident =
        with(
            incident,
            Incident::cause,
            fact.equals("cause") ? new Incident.FailureCause(null, false, false) : null);

    assertThat(displayFormat.headline(incident))
        .isEqualTo(label + " in cluster orders: " + headline);
  }

  private static Incident incidentWithoutPromotion(
      Incident.State state, @Nullable Instant endedAt) {
    return new Incident(
        new UUID(0, 1),
        "orders",
        Incident.Kind.FAILOVER,
        state,
        START,
        endedAt,
        "orders-eu",
        null,
        null,
        null,
        List.of());
  }

  private static Incident incident(@Nullable String newPrimary, @Nullable Long rpoBytes) {
    return incident(newPrimary, rpoBytes, null);
  }

  private static Incident incident(
      @Nullable String newPrimary, @Nullable Long rpoBytes, @Nullable Boolean lossExcluded) {
    Incident incident = incidentWithoutPromotion(Incident.State.RESOLVED, START);
    incident = with(incident, Incident::newPrimary, newPrimary);
    return with(with(incident, Incident::rpoBytes, rpoBytes), Incident::lossExcluded, lossExcluded);
  }

  private static LagSvg lagSvg(Point... points) {
    Chart chart =
        new Chart(
            new NodeId(new UUID(0, 1)),
            "a",
            SampleResolution.RAW,
            START,
            START.plus(Duration.ofSeconds(10)),
            1_000,
            List.of(points));
    return new LagSvg(new NodeLag("orders-us", "us-east-1", chart));
  }

  private static Point point(int second, double availability, @Nullable Band lagMs) {
    return new Point(START.plusSeconds(second), 1, availability, null, lagMs, null, null, null);
  }
}
