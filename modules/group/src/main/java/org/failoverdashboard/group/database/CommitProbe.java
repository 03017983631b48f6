package org.failoverdashboard.group.database;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.group.domain.DatabaseStatus;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;
import org.failoverdashboard.group.domain.Epoch;
import org.failoverdashboard.group.domain.Health;
import org.failoverdashboard.group.domain.MemberState;
import org.failoverdashboard.group.domain.Stagnation;
import org.failoverdashboard.group.domain.TimedCheck;

/**
 * Makes synchronous commits through this member's tunnel, as its instance would during a failover.
 */
public final class CommitProbe {
  /** Fills a whole packet in each direction, without adding to the WAL. */
  static final String PADDING = "x".repeat(2_000);

  private static final Logger LOG = System.getLogger(CommitProbe.class.getName());

  /** The time that a step of a failover has for its commit. */
  private static final Duration DEADLINE = Duration.ofMillis(1_500);

  private static final Duration TOLERANCE = Duration.ofSeconds(9);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final long BULK_BYTES = 2 << 20;

  private static final String COMMIT_SQL =
      "select set_config('synchronous_commit', 'on', true), pg_logical_emit_message(true, 'test', ''), ?::text";

  private record Run(long epoch, TimedCheck check) {}

  private final MemberState shared;
  private final SuperuserLogin login;
  private final int port;
  private final Time time;
  private final Stagnation replayStep;
  private volatile Run run;

  public CommitProbe(MemberState shared, PostgresSettings settings, int tunnelPort, Time time) {
    this.shared = shared;
    this.login = new SuperuserLogin(settings);
    this.port = tunnelPort;
    this.time = time;
    this.replayStep = new Stagnation(time);
    this.run = new Run(0, new TimedCheck(DEADLINE, TOLERANCE, time));
  }

  /** Commits in one session, until that fails or the epoch ends. */
  public void probe() throws InterruptedException {
    Epoch epoch = shared.epoch();
    if (!epoch.hasPrimary()) {
      return;
    }
    if (run.epoch() != epoch.number()) {
      run = new Run(epoch.number(), new TimedCheck(DEADLINE, TOLERANCE, time));
    }
    TimedCheck check = run.check();
    check.begin();
    try (Connection connection = login.dataSource(port, "postgres", TOLERANCE).getConnection()) {
      do {
        check.begin();
        Sql.one(connection, COMMIT_SQL, _ -> true, PADDING);
        check.end(true);
      } while (!shared.await(() -> shared.epoch().number() != epoch.number(), pause(check)));
    } catch (SQLException | RuntimeException e) {
      check.end(false);
      LOG.log(Level.DEBUG, "A test commit failed", e);
    }
  }

  public Health.Commits result() {
    Run current = run;
    return new Health.Commits(
        current.epoch(), current.check().result(), current.check().millis(), replaysBulkLoad());
  }

  /** A fixed pause would hide part of each stall. */
  private static Duration pause(TimedCheck check) {
    return INTERVAL.minusMillis(Objects.requireNonNullElse(check.millis(), 0L));
  }

  private synchronized boolean replaysBulkLoad() {
    DatabaseStatus database = shared.database();
    if (database.lsn() == 0
        || (database.role() != Role.STANDBY && database.role() != Role.CATCHING_UP)) {
      return false;
    }
    return replayStep.observe(database.lsn() / BULK_BYTES).compareTo(TOLERANCE) < 0;
  }
}
