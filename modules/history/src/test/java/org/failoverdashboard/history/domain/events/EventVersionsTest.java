package org.failoverdashboard.history.domain.events;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.SnapshotPayload;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.playback.PastCluster;
import org.failoverdashboard.history.domain.incidents.IncidentProjection;
import org.failoverdashboard.history.domain.incidents.NoteEvents;
import org.failoverdashboard.history.domain.incidents.ReportProjection;
import org.failoverdashboard.history.domain.playback.ViewEvents;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.junit.jupiter.api.Test;

/**
 * Checks that stored events of every type and version stay readable and keep their meaning and
 * hashes. To change a payload, add an upcaster to {@link EventSchemas} and new samples. Never edit
 * existing samples.
 */
class EventVersionsTest {
  private static final JsonMapper JSON = new JsonMapper();

  private final List<StoredEvent> samples = loadSamples();

  @Test
  void storedHashesStillVerify() {
    assertThat(HashChains.firstBreak(samples)).isEmpty();
    assertThat(samples).hasSizeGreaterThan(20);
  }

  @Test
  void everyPhaseAndReportEventTypeHasSample() {
    Set<String> types = contents().stream().map(EventContent::type).collect(Collectors.toSet());

    for (IncidentPhase phase : IncidentPhase.values()) {
      assertThat(types).contains(IncidentProjection.type(phase));
    }
    assertThat(types)
        .contains(
            "failover.step_intended",
            "failover.step_failed",
            NoteEvents.NOTE_ADDED,
            NoteEvents.FOLLOW_UP_ADDED,
            NoteEvents.FOLLOW_UP_DONE,
            ViewEvents.TYPE);
  }

  @Test
  void eventsOfEarlierReleasesProduceUnchangedIncident() {
    Incident incident = IncidentProjection.project(events()).orElseThrow();

    assertThat(incident.kind()).isEqualTo(Incident.Kind.FAILOVER);
    assertThat(incident.oldPrimary()).isEqualTo("orders-eu");
    assertThat(incident.newPrimary()).isEqualTo("orders-us");
    assertThat(incident.rtoMs()).isEqualTo(812);
    assertThat(incident.rpoBytes()).isEqualTo(16_384);
    assertThat(incident.startedAt()).hasToString("2026-11-24T03:14:07.123456Z");
  }

  @Test
  void eventsOfEarlierReleasesProduceUnchangedReport() {
    List<RecordedEvent> incidentEvents = samples.stream().map(StoredEvent::recorded).toList();
    ReportProjection report = ReportProjection.of(incidentEvents, List.of());

    assertThat(report.decisions().getFirst().votes().getFirst())
        .containsEntry("observer", "here")
        .containsEntry("diagnosis", "PRIMARY_DEAD");
    assertThat(report.steps().getFirst().step()).isEqualTo("PROMOTE");
    assertThat(report.notes().getFirst().text()).isEqualTo("A fibre was cut");
    assertThat(Objects.requireNonNull(report.followUps().getFirst().done()).how())
        .isEqualTo("It lies in the ground");
  }

  @Test
  void eventsOfEarlierReleasesProduceUnchangedClusterView() {
    PastCluster view = ViewEvents.read(events().getLast());

    assertThat(view.diagnosis()).isEqualTo(Diagnosis.Kind.PRIMARY_DEAD);
    assertThat(view.primary()).isEqualTo("orders-eu");
    assertThat(view.tags()).isEmpty();
    assertThat(view.changedAt()).hasToString("2026-11-24T03:14:07.123456Z");
    assertThat(view.nodes().getLast().state()).isEqualTo(NodeState.DISCONNECTED);
    assertThat(view.nodes().getLast().syncState()).isEqualTo("quorum");
  }

  @Test
  void everySchemaVersionHasReadableSample() {
    Map<String, Set<Integer>> versions = new TreeMap<>();
    for (EventContent sample : contents()) {
      assertThat(sample.toDomainEvent().type()).isEqualTo(sample.type());
      versions.computeIfAbsent(sample.type(), _ -> new TreeSet<>()).add(sample.schemaVersion());
    }
    versions.forEach((type, sampleVersions) ->
        assertThat(sampleVersions)
            .as(type)
            .containsExactlyElementsOf(
                IntStream.rangeClosed(1, EventSchemas.CURRENT.current(type)).boxed().toList()));
    assertThat(versions).hasSizeGreaterThan(60);
  }

  @Test
  void storedSnapshotsReproduceRecordedDecision() {
    List<DomainEvent> decisionEvents =
        contents().stream()
            .filter(sample -> sample.type().equals("cluster.considered"))
            .map(EventContent::toDomainEvent)
            .toList();

    assertThat(decisionEvents).isNotEmpty();
    for (DomainEvent event : decisionEvents) {
      Map<?, ?> snapshot = (Map<?, ?>) event.payload().get("snapshot");
      assertThat(RuleTable.decide(SnapshotPayload.read(Objects.requireNonNull(snapshot))).rule())
          .isEqualTo(event.payload().get("rule"));
    }
  }

  private List<EventContent> contents() {
    return Stream.concat(
            samples.stream().map(StoredEvent::content),
            readLines("/event-samples-v1.jsonl").stream()
                .map(line -> EventContent.fromJson(line.getBytes(StandardCharsets.UTF_8))))
        .toList();
  }

  private static List<String> readLines(String resource) {
    try (InputStream file =
        Objects.requireNonNull(EventVersionsTest.class.getResourceAsStream(resource))) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank())
          .toList();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private List<DomainEvent> events() {
    return samples.stream().map(sample -> sample.content().toDomainEvent()).toList();
  }

  private static List<StoredEvent> loadSamples() {
    List<StoredEvent> samples = new ArrayList<>();
    try {
      for (String line : readLines("/events-v1.jsonl")) {
        JsonNode sample = JSON.readTree(line);
        byte[] content = sample.path("content").toString().getBytes(StandardCharsets.UTF_8);
        samples.add(
            new StoredEvent(
                samples.size() + 1L,
                sample.path("version").asLong(),
                EventContent.fromJson(content),
                sample.path("hash").asText()));
      }
      return samples;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
