package org.failoverdashboard.history.domain.incidents;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.failover.api.ClientPaths;
import org.failoverdashboard.history.api.incidents.Incident;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientOutageTest {
  /** The primary is unavailable from second 100 to 103. */
  @ParameterizedTest
  @CsvSource({"98, 302, 202", "98, 102, 3", "50, 60,", "150, 160,"})
  void countsOnlyTheInterruptionThatTheIncidentCaused(
      long after, long until, @Nullable Long expectedSeconds) {
    Incident incident =
        new Incident(
            new UUID(0, 1),
            "orders",
            Incident.Kind.FAILOVER,
            Incident.State.RESOLVED,
            Instant.ofEpochSecond(100),
            Instant.ofEpochSecond(104),
            "a",
            "b",
            3_000L,
            0L,
            List.of());

    assertThat(
            ClientOutage.measure(
                    incident,
                    new ClientPaths.Interruption(
                        Instant.ofEpochSecond(after), Instant.ofEpochSecond(until)))
                .map(Duration::toSeconds))
        .isEqualTo(Optional.ofNullable(expectedSeconds));
  }
}
