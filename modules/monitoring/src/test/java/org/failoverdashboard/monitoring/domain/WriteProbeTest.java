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
  private static final Result ACCEPTED = new WriteCheck.Accepted(Duration.ofMillis(2));
  private static final Result CANCELED = new WriteCheck.Refused("57014", "canceling statement");

  private static final Result DISK_FULL =
      new WriteCheck.Refused("53100", "ERROR: x.1: No space left");

  private final ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us");
  private final Deque<Result> results = new ArrayDeque<>();
  private final Deque<Optional<Result>> spaceCheckResults = new ArrayDeque<>();
  private final List<Result> reportedResults = new ArrayList<>();
  private int dropCount;

  /** A reported rejection can cause a failover, depending on the policy. */
  @Test
  void reportsRejectedWriteOnlyAfterRetry() {
    runProbe(CANCELED, ACCEPTED);
    assertThat(reportedResults).containsExactly(ACCEPTED);

    reportedResults.clear();
    runProbe(CANCELED, CANCELED, ACCEPTED);
    assertThat(reportedResults).containsExactly(CANCELED, ACCEPTED);
  }

  @Test
  void reportsFullDiskOnlyWhenSeenTwice() {
    spaceCheckResults.addAll(List.of(Optional.of(DISK_FULL), Optional.of(ACCEPTED)));
    runProbe(ACCEPTED);
    assertThat(reportedResults).containsExactly(ACCEPTED);

    reportedResults.clear();
    spaceCheckResults.addAll(
        List.of(Optional.of(DISK_FULL), Optional.of(DISK_FULL), Optional.of(DISK_FULL)));
    spaceCheckResults.addAll(List.of(Optional.of(ACCEPTED), Optional.of(ACCEPTED)));
    runProbe(ACCEPTED, ACCEPTED, ACCEPTED);
    Result noSpace = new WriteCheck.NoRoom("No space left");
    assertThat(reportedResults).containsExactly(noSpace, noSpace, ACCEPTED);
    assertThat(spaceCheckResults).isEmpty();
  }

  /** For example, a temporary file limit or a canceled statement. */
  @ParameterizedTest
  @ValueSource(strings = {"42501", "53400", "57014"})
  void ignoresSpaceCheckErrorsOtherThanDiskFull(String sqlState) {
    Result other = new WriteCheck.Refused(sqlState, "no");
    spaceCheckResults.addAll(List.of(Optional.of(other), Optional.of(other)));
    runProbe(ACCEPTED);
    assertThat(reportedResults).containsExactly(ACCEPTED);
  }

  /** The test write succeeded, so no stall is reported. */
  @Test
  void dropsConnectionWhenDiskSpaceCheckHangs() {
    spaceCheckResults.add(Optional.empty());
    runProbe(ACCEPTED);
    assertThat(reportedResults).containsExactly(ACCEPTED);
    assertThat(dropCount).as("then, and at the end").isEqualTo(2);
  }

  private void runProbe(Result... writeResults) {
    results.addAll(List.of(writeResults));
    WriteProbe probe =
        new WriteProbe(
            observationScenario::observations,
            Policy.FASTEST,
            this,
            (node, check) -> {
              reportedResults.add(check.result());
              observationScenario.withWriteCheck(node.name(), check.result());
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
    return spaceCheckResults.isEmpty() ? ACCEPTED : spaceCheckResults.poll().orElse(null);
  }

  @Override
  public void drop() {
    dropCount++;
  }
}
