package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import org.failoverdashboard.common.StoredNames;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.core.api.IncidentPhase;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;

/**
 * A starting instance rebuilds its projection from the store. The result must match the live
 * projection byte for byte.
 */
@Tag("storage")
class ReplayIT extends StoredHistory {
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private static final int EVENT_COUNT = 600;

  @RepeatedTest(3)
  void replayedIncidentsMatchLiveIncidentsExactly(RepetitionInfo repetition) throws Exception {
    long seed = Long.getLong("history.seed", repetition.getCurrentRepetition());
    OUT.println("ReplayIT: -Dhistory.seed=" + seed);
    Map<UUID, String> liveJson;
    try (RecordingInstance instance = new RecordingInstance(controlDatabase, 10_000)) {
      Story story = new Story(seed);
      for (int i = 0; i < EVENT_COUNT; i++) {
        instance.record(story.nextRandomEvent());
      }
      instance.awaitWritten();
      liveJson = instance.incidentsAsJson();
    }

    try (RecordingInstance newInstance = new RecordingInstance(controlDatabase, 10_000)) {
      newInstance.awaitWritten();

      assertThat(newInstance.incidentsAsJson()).isEqualTo(liveJson);
      assertThat(liveJson).hasSizeGreaterThan(10);
    }
  }

  /** What may happen in any order, with times as fine as the clock gives them. */
  private static final class Story {
    private final SplittableRandom random;
    private final UuidV7 ids;
    private final List<UUID> incidents = new ArrayList<>();

    Story(long seed) {
      random = new SplittableRandom(seed);
      ids = new UuidV7(new SystemTime(), random);
    }

    DomainEvent nextRandomEvent() {
      if (incidents.isEmpty() || random.nextInt(20) == 0) {
        incidents.add(ids.next());
        return event(IncidentPhase.SUSPECTED, incidents.getLast());
      }
      UUID incident = incidents.get(random.nextInt(incidents.size()));
      IncidentPhase[] phases = IncidentPhase.values();
      boolean outsideIncident = random.nextInt(10) == 0;
      return event(phases[random.nextInt(phases.length)], outsideIncident ? null : incident);
    }

    private DomainEvent event(IncidentPhase phase, @Nullable UUID incident) {
      Map<String, Object> payload = new HashMap<>();
      payload.put("elapsed_ms", random.nextDouble() * 1e5);
      payload.put("primary", "node-" + random.nextInt(3));
      payload.put("node", "node-" + random.nextInt(3));
      payload.put("rto_ms", random.nextDouble() * 1e4);
      payload.put("loss_bytes", random.nextLong(1L << 40));
      payload.put("votes", List.of(Map.of("observer", "a\u00e4\"\\")));
      return new DomainEvent(
          ids.next(),
          DomainEvent.clusterStream("cluster-" + Objects.hashCode(incident) % 3),
          "incident." + StoredNames.of(phase).toLowerCase(Locale.ROOT),
          Instant.ofEpochSecond(1_800_000_000L, random.nextInt(1_000_000_000)),
          Actor.rule("primary-dead"),
          incident,
          "The reason for " + phase + " \u2192 " + random.nextInt(),
          payload);
    }
  }
}
