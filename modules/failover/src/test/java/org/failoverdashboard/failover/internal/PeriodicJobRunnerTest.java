package org.failoverdashboard.failover.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.failover.internal.PeriodicJobRunner.Job;
import org.failoverdashboard.fixtures.ManualTime;
import org.junit.jupiter.api.Test;

class PeriodicJobRunnerTest {
  private final ManualTime time = new ManualTime();
  private final List<String> log = new ArrayList<>();
  private final List<String> outages = new ArrayList<>();
  private final RateLimitedErrorLog errors =
      new RateLimitedErrorLog((level, message, _) -> log.add(level + " " + message), time);

  private int laterRuns;

  @Test
  void statementErrorIsLoggedWithoutAnOutageAndLaterJobsRun() {
    runner(
            () -> {
              throw new FailoverLogException(
                  FailoverLogException.Kind.UNAVAILABLE, "denied", new SQLException("", "42501"));
            })
        .runAll();

    assertThat(laterRuns).isOne();
    assertThat(outages).isEmpty();
    assertThat(log).containsExactly("WARNING Could not read: denied (SQLSTATE 42501)");
  }

  @Test
  void runtimeExceptionDoesNotBlockLaterJobs() {
    runner(
            () -> {
              throw new IllegalStateException("bug");
            })
        .runAll();

    assertThat(laterRuns).isOne();
    assertThat(outages).isEmpty();
    assertThat(log).containsExactly("ERROR Could not read: bug");
  }

  @Test
  void connectionErrorEndsTheRoundButDoesNotStarveLaterJobs() {
    PeriodicJobRunner runner =
        runner(() -> {
          throw new SQLException("timed out", "08006");
        });

    runner.runAll();
    assertThat(outages).containsExactly("timed out");
    assertThat(laterRuns).isZero();

    runner.runAll();
    runner.runAll();
    assertThat(laterRuns).isEqualTo(2);
  }

  @Test
  void repeatedErrorIsLoggedOnceAMinuteAndDoesNotHideADifferentError() {
    for (int second = 0; second <= 60; second++) {
      errors.failed("read", "shop", new SQLException("down", "08006"));
      time.pass(Duration.ofSeconds(1));
    }
    errors.failed("read", "shop", new SQLException("denied", "42501"));

    assertThat(log)
        .containsExactly(
            "WARNING Could not read in cluster shop: down (SQLSTATE 08006)",
            "WARNING Could not read in cluster shop: down (SQLSTATE 08006)"
                + " (60 times since the last message)",
            "WARNING Could not read in cluster shop: denied (SQLSTATE 42501)");
  }

  private PeriodicJobRunner runner(PeriodicJobRunner.Task failing) {
    return new PeriodicJobRunner(
        List.of(new Job("read", failing), new Job("count", () -> laterRuns++)),
        errors,
        outages::add);
  }
}
