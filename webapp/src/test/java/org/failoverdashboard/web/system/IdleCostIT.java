package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Objects;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.SqlClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Counts the work of an idle instance on the control database. The instance's own heartbeats are
 * the clock, so that a slow machine does not change the result.
 */
@Tag("storage")
final class IdleCostIT {
  private static final int HEARTBEATS_PER_MINUTE = 60;

  /** About 4,400 are needed, including the checks of pooled connections. */
  private static final long MAX_TRANSACTIONS_PER_MINUTE = 5_500;

  private final RunningSystem system = RunningSystem.get();
  private final SqlClient control =
      SqlClient.on(Objects.requireNonNull(system.dashboard().program().database()), "failover");

  @Test
  void idleMinuteNeedsFewTransactions() throws InterruptedException {
    system.dashboard().awaitHealthy();
    long firstHeartbeat = heartbeats();
    long before = transactions();

    Eventually.holds(
        "a minute of heartbeats",
        Duration.ofMinutes(3),
        () -> {
          // Each poll is a transaction too.
          system.time().sleep(Duration.ofSeconds(5));
          return heartbeats() - firstHeartbeat >= HEARTBEATS_PER_MINUTE;
        });

    long perMinute =
        (transactions() - before) * HEARTBEATS_PER_MINUTE / (heartbeats() - firstHeartbeat);
    assertThat(perMinute).isBetween((long) HEARTBEATS_PER_MINUTE, MAX_TRANSACTIONS_PER_MINUTE);
  }

  private long heartbeats() {
    return control.number("select n_tup_upd from pg_stat_user_tables where relname = 'observer'");
  }

  private long transactions() {
    return control.number(
        "select xact_commit + xact_rollback from pg_stat_database where datname = current_database()");
  }
}
