package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.api.observations.WriteCheck.Result;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WriteProbeTest implements WriteProbe.Connection {
  private static final Result DONE = new WriteCheck.Accepted(Duration.ofMillis(2));
  private static final Result CANCELLED = new WriteCheck.Refused("57014", "canceling statement");

  private static final Result FULL = new WriteCheck.Refused("53100", "ERROR: x.1: No space left");

  private final ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us");
  private final Deque<Result> results = new ArrayDeque<>();
  private final Deque<Optional<Result>> rooms = new ArrayDeque<>();
  private final List<Result> told = new ArrayList<>();
  private int dropped;

  /** A reported rejection can cause a failover, depending on the policy. */
  @Test
  void reportsRejectedWriteOnlyAfterRetry() {
    probe(CANCELLED, DONE);
    assertThat(told).containsExactly(DONE);

    told.clear();
    probe(CANCELLED, CANCELLED, DONE);
    assertThat(told).containsExactly(CANCELLED, DONE);
  }

  @Test
  void reportsFullDiskOnlyWhenSeenTwice() {
    rooms.addAll(List.of(Optional.of(FULL), Optional.of(DONE)));
    probe(DONE);
    assertThat(told).containsExactly(DONE);

    told.clear();
    rooms.addAll(List.of(Optional.of(FULL), Optional.of(FULL), Optional.of(FULL)));
    rooms.addAll(List.of(Optional.of(DONE), Optional.of(DONE)));
    probe(DONE, DONE, DONE);
    Result noRoom = new WriteCheck.NoRoom("No space left");
    assertThat(told).containsExactly(noRoom, noRoom, DONE);
    assertThat(rooms).isEmpty();
  }

  /** For example, a temporary file limit or a canceled statement. */
  @ParameterizedTest
  @ValueSource(strings = {"42501", "53400", "57014"})
  void ignoresSpaceCheckErrorsOtherThanDiskFull(String sqlState) {
    Result other = new WriteCheck.Refused(sqlState, "no");
    rooms.addAll(List.of(Optional.of(other), Optional.of(other)));
    probe(DONE);
    assertThat(told).containsExactly(DONE);
  }

  /** The test write succeeded, so no stall is reported. */
  @Test
  void dropsConnectionWhenSpaceCheckHangs() {
    rooms.add(Optional.empty());
    probe(DONE);
    assertThat(told).containsExactly(DONE);
    assertThat(dropped).as("then, and at the end").isEqualTo(2);
  }

  private void probe(Result... some) {
    results.addAll(List.of(some));
    WriteProbe probe =
        new WriteProbe(
            observationScenario::seen,
            Policy.FASTEST,
            this,
            (node, check) -> {
              told.add(check.result());
              observationScenario.checked(node.name(), check.result());
            },
            new ManualTime());
    assertThatThrownBy(probe::run).isInstanceOf(InterruptedException.class);
  }

  @Override
  public WriteProbe.Write write(Node primary) throws InterruptedException {
    Result result = results.poll();
    if (result == null) {
      throw new InterruptedException();
    }
    return new WriteProbe.Write() {
      @Override
      public boolean endedWithin(Duration timeout) {
        return true;
      }

      @Override
      public String waitsFor() {
        return "";
      }

      @Override
      public void cancel() {}

      @Override
      public Result result() {
        return result;
      }
    };
  }

  @Override
  public @Nullable Result checkDiskSpace(Node primary, Duration timeout) {
    return rooms.isEmpty() ? DONE : rooms.poll().orElse(null);
  }

  @Override
  public void drop() {
    dropped++;
  }
}
