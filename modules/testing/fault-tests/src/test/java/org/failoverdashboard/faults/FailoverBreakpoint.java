package org.failoverdashboard.faults;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.failoverdashboard.common.postgres.Sql;

/**
 * Blocks one instance at a chosen failover log write, inside the control database. Only one
 * breakpoint can be active.
 */
final class FailoverBreakpoint implements AutoCloseable {
  /** The record that the instance is about to write. */
  enum Moment {
    /** An operation that a region move creates. */
    ORDER("before insert on operation", "true"),
    CLAIM("before insert on failover", "true"),
    DETACH("before insert on failover_step", "new.step = 'CUT'"),

    /** Only of a switchover. */
    QUIESCE("before insert on failover_step", "new.step = 'QUIESCE'"),
    PROMOTE("before insert on failover_step", "new.step = 'PROMOTE'"),
    PUBLISH("before update on failover", "new.new_primary is distinct from old.new_primary"),
    COMPLETE("before update on failover", "new.state = 'COMPLETED'");

    private final String triggerEvent;
    private final String condition;

    Moment(String triggerEvent, String condition) {
      this.triggerEvent = triggerEvent;
      this.condition = condition;
    }
  }

  private static final int LOCK_KEY = 4_711;

  /** The first half of the advisory lock key that identifies the record's node. */
  private static final int NODE_LOCK_KEY = 4_712;

  private final LabControlDatabase controlDatabase;
  private final Connection lock;

  /**
   * @param instanceName whose statements wait; those of others pass
   */
  FailoverBreakpoint(LabControlDatabase controlDatabase, String instanceName, Moment moment) {
    this.controlDatabase = controlDatabase;
    try {
      this.lock = controlDatabase.connect();
      Sql.execute(lock, "select pg_advisory_lock(" + LOCK_KEY + ")");
    } catch (SQLException failure) {
      throw new IllegalStateException(failure);
    }
    controlDatabase.executeScript(
        """
        create or replace function hold() returns trigger language plpgsql as $$
        begin
          if current_setting('application_name') = 'observer-%s' then
            perform pg_advisory_xact_lock(%d, hashtext(to_jsonb(new) ->> 'node_id'));
            perform pg_advisory_xact_lock(%d);
          end if;
          return new;
        end $$;
        create or replace trigger hold %s for each row when (%s) execute function hold()
        """
            .formatted(
                instanceName, NODE_LOCK_KEY, LOCK_KEY, moment.triggerEvent, moment.condition));
  }

  /** Whether the instance is waiting at the breakpoint. */
  boolean isReached() {
    return !waitingPids().isEmpty();
  }

  /** Name of the node that the record is about. */
  String nodeName() {
    return controlDatabase.queryText(
        "select node.name from node join pg_locks on objid::bigint = hashtext(id::text)::bigint &"
            + " 4294967295 where locktype = 'advisory' and classid = ?::int",
        NODE_LOCK_KEY);
  }

  /** Lets the statement continue and commit, even if the instance has been killed. */
  void allowRecord() {
    releaseLock();
  }

  /** Discards the statement, as if the instance had crashed before sending it. */
  void discardRecord() {
    for (String backendPid : waitingPids()) {
      controlDatabase.execute("select pg_terminate_backend(?)", Integer.valueOf(backendPid));
    }
    releaseLock();
  }

  private List<String> waitingPids() {
    return controlDatabase.queryTexts(
        "select pid::text from pg_locks where locktype = 'advisory' and objid = ? and not granted",
        LOCK_KEY);
  }

  private void releaseLock() {
    try {
      lock.close();
    } catch (SQLException failure) {
      throw new IllegalStateException(failure);
    }
  }

  @Override
  public void close() {
    releaseLock();
    controlDatabase.executeScript(
        "drop trigger if exists hold on failover; drop trigger if exists hold on failover_step;"
            + " drop trigger if exists hold on operation");
  }
}
