package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.domain.incidents.ReliabilityProjection;
import org.failoverdashboard.history.domain.incidents.TimeRanges;
import org.failoverdashboard.history.internal.events.EventStorePoller;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class IncidentMergeIT extends StoredHistory {
  private final IdGenerator ids = new UuidV7(new SystemTime(), new Random(1));
  private final Instant start = new SystemTime().now().minusSeconds(600);
  private RecordingInstance instance;

  /** One instance's incident. */
  private final class Source {
    final UUID id = ids.next();
    final String name;
    boolean isolated;

    Source(String name, boolean isolated) {
      this.name = name;
      this.isolated = isolated;
    }

    Source at(int second, String... phases) throws InterruptedException {
      for (String phase : phases) {
        instance.record(
            new DomainEvent(
                ids.next(),
                "cluster:orders",
                "incident." + phase,
                start.plusSeconds(second),
                Actor.instance(name),
                id,
                phase,
                Map.of("primary", "a", "isolated", isolated)));
      }
      instance.awaitWritten();
      return this;
    }
  }

  @BeforeEach
  void startInstance() throws SQLException {
    controlDatabase.execute("delete from lease");
    instance = new RecordingInstance(controlDatabase, 100);
  }

  @AfterEach
  void stopInstance() throws InterruptedException {
    instance.close();
  }

  @Test
  void isolatedRecordBecomesEvidenceOfTheFailover() throws Exception {
    Source failover = failOver();
    Source stall = new Source("two", true).at(2, "suspected", "blocked");

    assertListed(failover);
    assertThat(instance.incidentService.running()).isEmpty();
    assertThat(incident(stall).merged().into()).isEqualTo(failover.id);
    assertThat(reader.ofIncidentsBefore(EventStorePoller.MAX_UUID, 1))
        .as("a page is not filled with merged incidents")
        .allMatch(event -> failover.id.equals(event.content().incident()));
    assertThat(reader.ofIncident(stall.id)).hasSize(3);
  }

  @Test
  void mergesTheIncidentOfAFormerLeader() throws Exception {
    Source former = new Source("two", false).at(-1, "suspected");
    Source failover = failOver();
    former.at(9, "recovered");

    assertListed(failover);
  }

  @Test
  void keepsSeparateOutagesEvenIfOneLostItsEnd() throws Exception {
    Source unfinished = new Source("two", false).at(-100, "suspected");
    Source failover = failOver();
    Source later = new Source("two", true).at(60, "suspected", "blocked").at(70, "recovered");

    assertListed(unfinished, failover, later);
  }

  @Test
  void dismissesAnIsolatedViewOnlyIfAnotherInstanceWasLeading() throws Exception {
    controlDatabase.execute(
        "insert into lease (name, holder, token, expires_at, held_since) values ('leader', 'one/run', 1, now() + '1 h', now() - interval '1 h')");
    Source dismissed = new Source("two", true).at(0, "suspected", "blocked", "recovered");
    controlDatabase.execute("update lease set token = 2");
    Source kept = new Source("two", true).at(60, "suspected", "blocked", "recovered");

    assertListed(kept);
    assertThat(incident(dismissed).merged().into()).isNull();
  }

  @Test
  void incidentThatTheNewLeaderContinuesReplacesTheOthers() throws Exception {
    Source first = new Source("one", true).at(0, "suspected").at(3, "blocked");
    Source second = new Source("two", true).at(1, "suspected").at(3, "blocked");
    assertListed(first);

    second.isolated = false;
    second.at(30, "confirmed", "promoted");

    assertListed(second);
  }

  @Test
  void formerLeaderDoesNotReopenAnEndedIncident() throws Exception {
    Source failover = failOver();
    failover.isolated = true;
    failover.at(20, "blocked");

    assertThat(incident(failover).state()).isEqualTo(Incident.State.RESOLVED);
  }

  @Test
  void relapseReopensTheIncidentAndItsPauseIsNoDowntime() throws Exception {
    Source source =
        new Source("one", false).at(0, "suspected").at(2, "recovered").at(9, "relapsed");
    assertThat(incident(source).state()).isEqualTo(Incident.State.RUNNING);
    assertThat(reader.ofOpenIncidents(10)).hasSize(3);

    source.at(12, "confirmed", "promoted", "writable", "streaming_again");

    Instant end = start.plusSeconds(100);
    var reliability =
        new ReliabilityProjection(
            start.minusSeconds(1),
            end,
            _ -> 0.99,
            _ -> TimeRanges.between(start.minusSeconds(1), end),
            end);
    assertThat(incident(source).rtoMs()).isEqualTo(3_000);
    assertThat(reliability.of(List.of(), List.of(incident(source))).getFirst().downtimeMs())
        .isEqualTo(5_000);
  }

  @Test
  void degradationAbsorbsOnlyTheBriefPausesBeforeIt() throws Exception {
    Source earlier = new Source("one", false).at(-100, "suspected", "recovered");
    Source suspicion = new Source("one", false).at(0, "suspected").at(2, "recovered");
    Source longStall = new Source("one", false).at(13, "suspected", "blocked").at(28, "recovered");
    Source degradation = new Source("one", false);
    instance.record(
        new DomainEvent(
            degradation.id,
            "region:eu",
            "incident.suspected",
            start.plusSeconds(35),
            Actor.instance("one"),
            degradation.id,
            "slow",
            Map.of(
                "kind",
                "DEGRADATION",
                "scope",
                "REGION",
                "regions",
                List.of("eu"),
                "clusters",
                List.of("orders"))));
    instance.awaitWritten();

    assertListed(earlier, longStall, degradation);
    assertThat(incident(suspicion).merged().into()).isEqualTo(degradation.id);
    assertThat(incident(degradation).cluster()).isEmpty();
    assertThat(incident(degradation).stream()).isEqualTo("region:eu");
  }

  private Source failOver() throws InterruptedException {
    return new Source("one", false)
        .at(0, "suspected")
        .at(7, "confirmed", "promoted", "streaming_again");
  }

  private Incident incident(Source source) {
    return instance.incidentService.incident(source.id).orElseThrow();
  }

  private void assertListed(Source... sources) throws Exception {
    assertThat(instance.incidentsAsJson())
        .containsOnlyKeys(Stream.of(sources).map(it -> it.id).toList());
  }
}
