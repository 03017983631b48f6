package org.failoverdashboard.web.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.history.api.audit.AuditQuery;
import org.failoverdashboard.web.json.JsonMapperProducer;
import org.failoverdashboard.web.rest.EventItem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditFormatTest {
  private final ObjectMapper json = new JsonMapperProducer().mapper();

  @Test
  void csvLineQuotesCellsAndEscapesFormulas() throws JsonProcessingException {
    assertThat(AuditFormat.CSV.line(event("=1+1, \"said\" she\nand left"), json))
        .isEqualTo(
            "2026-11-24T03:14:07Z,7,person,ann,cluster:orders,cluster.paused,"
                + "\"'=1+1, \"\"said\"\" she\nand left\",\"{\"\"name\"\":\"\"orders\"\"}\"\r\n");
  }

  @Test
  void jsonLineMatchesRestRepresentation() throws JsonProcessingException {
    String line = AuditFormat.JSONL.line(event("two\nlines"), json);

    assertThat(line).endsWith("\n");
    assertThat(line.strip()).doesNotContain("\n");
    assertThat(json.readTree(line).path("actor").path("name").asText()).isEqualTo("ann");
  }

  @Test
  void reportsEveryInvalidFilter() {
    AuditFilter filter =
        new AuditFilter("x".repeat(201), null, "yesterday", "1969-01-01", "!?", null);

    assertThatThrownBy(() -> filter.query(VisibleClusters.EVERYTHING))
        .isInstanceOfSatisfying(
            InvalidInputException.class,
            failure ->
                assertThat(failure.violations())
                    .extracting(Violation::field)
                    .containsExactly("actor", "from", "to", "text"));
    assertThatThrownBy(() ->
            new AuditFilter(null, null, "2026-11-24T03:00:00Z", "2026-11-24T03:00:00Z", null, null)
                .query(VisibleClusters.EVERYTHING))
        .hasMessageContaining("is empty");
  }

  @ParameterizedTest
  @CsvSource({
    "2027-01-04,                     ,              2027-01-04T00:00:00Z, 2027-01-05T00:00:00Z",
    "2027-03-28,                     Europe/Berlin, 2027-03-27T23:00:00Z, 2027-03-28T22:00:00Z",
    "2027-01-04 9:30,                Europe/Berlin, 2027-01-04T08:30:00Z, 2027-01-04T08:30:00Z",
    "2027-01-04t09:30:05,            ,              2027-01-04T09:30:05Z, 2027-01-04T09:30:05Z",
    "2027-01-04 09:30:00.000 -05:00, Europe/Berlin, 2027-01-04T14:30:00Z, 2027-01-04T14:30:00Z",
    "2027-01-04 09:30:00.000 UTC,    Europe/Berlin, 2027-01-04T09:30:00Z, 2027-01-04T09:30:00Z",
    "2027-01-04T09:30:00Z,           Europe/Berlin, 2027-01-04T09:30:00Z, 2027-01-04T09:30:00Z"
  })
  void readsDatesAndLocalTimes(String text, String zone, Instant start, Instant end) {
    VisibleClusters all = VisibleClusters.EVERYTHING;

    assertThat(new AuditFilter(null, null, text, null, null, zone).query(all).from())
        .isEqualTo(start);
    assertThat(new AuditFilter(null, null, null, text, null, zone).query(all).to()).isEqualTo(end);
  }

  @ParameterizedTest
  @CsvSource({"2027-02-30,", "2027-01-04 25:00,", "+999999999-12-31,", "2027-01-04, Mars/Olympus"})
  void refusesImpossibleTimesAndZones(String text, String zone) {
    AuditFilter filter = new AuditFilter(null, null, null, text, null, zone);

    assertThatThrownBy(() -> filter.query(VisibleClusters.EVERYTHING))
        .isInstanceOf(InvalidInputException.class);
  }

  @Test
  void emptyFiltersMatchEverything() {
    assertThat(new AuditFilter("", " ", "", null, "", "").query(VisibleClusters.EVERYTHING))
        .isEqualTo(AuditQuery.ALL);
    assertThat(
            new AuditFilter(null, null, null, null, "Orders-US fibre", null)
                .query(VisibleClusters.EVERYTHING)
                .words())
        .containsExactly("orders", "us", "fibre");
  }

  private static EventItem event(String reason) {
    return new EventItem(
        7,
        new UUID(0, 1),
        "cluster:orders",
        3,
        "cluster.paused",
        Instant.parse("2026-11-24T03:14:07Z"),
        Actor.user("ann"),
        null,
        null,
        null,
        reason,
        Map.of("name", "orders"));
  }
}
