package org.failoverdashboard.web.fleet;

import java.sql.Connection;
import java.sql.SQLException;
import org.failoverdashboard.common.postgres.Sql;

/**
 * Blocks an instance before a chosen failover log write, using a trigger that waits for a lock. All
 * earlier steps have completed by then.
 */
final class FleetBreakpoint implements AutoCloseable {
  private static final int LOCK_ID = 4_711;

  private final FleetControlDatabase database;
  private final Connection lockConnection;
  private final String table;

  private FleetBreakpoint(FleetControlDatabase database, Connection lockConnection, String table) {
    this.database = database;
    this.lockConnection = lockConnection;
    this.table = table;
  }

  /** Breaks before that instance records the intent of a step. */
  static FleetBreakpoint beforeStep(
      FleetControlDatabase database, String step, String instanceName) {
    String condition = "new.step = '%s' and new.observer = '%s'".formatted(step, instanceName);
    return before(database, "failover_step", condition);
  }

  /** Before the new primary is published. */
  static FleetBreakpoint beforePublishing(FleetControlDatabase database) {
    return before(database, "failover", "new.new_primary is not null and new.state = 'RUNNING'");
  }

  private static FleetBreakpoint before(
      FleetControlDatabase database, String table, String condition) {
    database.execute(
        FleetControlDatabase.NAME,
        """
        create or replace function wait_at_gate() returns trigger language plpgsql as $$
        begin
          perform pg_advisory_xact_lock(%d);
          return new;
        end $$;
        create trigger gate before insert or update on %s for each row
          when (%s) execute function wait_at_gate();
        """
            .formatted(LOCK_ID, table, condition));
    try {
      Connection lockConnection = database.server().connect(FleetControlDatabase.NAME);
      Sql.execute(lockConnection, "select pg_advisory_lock(" + LOCK_ID + ")");
      return new FleetBreakpoint(database, lockConnection, table);
    } catch (SQLException e) {
      throw new AssertionError("the gate does not close", e);
    }
  }

  /** Whether a session is waiting at the breakpoint. */
  boolean isHit() {
    return !database
        .queryColumn(
            "select pid from pg_locks where locktype = 'advisory' and objid = "
                + LOCK_ID
                + " and not granted")
        .isEmpty();
  }

  /** Discards the waiting record, as if the instance had crashed just before writing it. */
  void abortWaiter() {
    database.queryColumn(
        "select pg_terminate_backend(pid) from pg_locks where locktype = 'advisory' and objid = "
            + LOCK_ID
            + " and not granted");
    close();
  }

  /** Removes the gate; a waiting record is made. */
  @Override
  public void close() {
    try {
      if (!lockConnection.isClosed()) {
        lockConnection.close();
        database.execute(FleetControlDatabase.NAME, "drop trigger if exists gate on " + table);
      }
    } catch (SQLException e) {
      throw new AssertionError("the gate does not open", e);
    }
  }
}
