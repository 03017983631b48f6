package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.util.Objects;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever a connection tries that the program has: history stays as it is. */
@Tag("storage")
class AppendOnlyIT extends StoredHistory {
  private static final String INSUFFICIENT_PRIVILEGE = "42501";

  @BeforeEach
  void appendInitialEvents() throws SQLException {
    append(events.numberedEvent(1), events.numberedEvent(2), events.numberedEvent(3));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "update event set reason = 'nothing happened'",
        "update event set reason = 'nothing happened' where false",
        "delete from event",
        "delete from event where version = 2",
        "truncate event",
        "insert into event overriding system value select * from event"
            + " on conflict (id) do update set reason = 'other'",
        "select * from event for update",
        "update event_anchor set version = 1",
        "insert into event_anchor select stream, version, hash, position from event",
        "update event_keeping set days = 30",
        "alter table event disable trigger event_append_only",
        "drop trigger event_append_only on event",
        "drop table event",
        "alter table event rename to forgotten",
        "create rule nothing as on insert to event do instead nothing",
        "create trigger mine before insert on event execute function refuse_change_of_history()",
        "grant delete on event to " + HistoryDatabase.APPLICATION_ROLE,
        "set role " + HistoryDatabase.OWNER_ROLE,
        "set session_replication_role = replica",
        "create or replace function refuse_change_of_history() returns trigger language plpgsql"
            + " as 'begin return null; end'",
        "update flyway_schema_history set checksum = 0",
        "create table mine ()"
      })
  void applicationRoleCannotModifyEvents(String sql) throws SQLException {
    // Some of these PostgreSQL grants with a warning that nothing was granted.
    assertRefusedOrWithoutEffect(controlDatabase.dataSource(), sql);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "update event set reason = 'nothing happened'",
        "delete from event where version = 2",
        "truncate event"
      })
  void ownerRoleCannotModifyEventsByAccident(String sql) throws SQLException {
    assertRefused(controlDatabase.ownerDataSource(), sql);
  }

  @Test
  void ownerLacksUpdateAndTruncatePrivileges() throws SQLException {
    controlDatabase.execute("alter table event disable trigger event_append_only");
    try {
      assertRefused(
          controlDatabase.ownerDataSource(), "update event set reason = 'nothing happened'");
      assertRefused(controlDatabase.ownerDataSource(), "truncate event");
    } finally {
      controlDatabase.execute("alter table event enable always trigger event_append_only");
    }
  }

  @Test
  void startsWithoutOwnerPasswordWhenNoMigrationIsPending() {
    assertThat(Flyway.configure().dataSource(controlDatabase.dataSource()).load().migrate())
        .satisfies(result -> assertThat(result.migrationsExecuted).isZero());
  }

  @Test
  void appendOnlyTriggerRejectsChangesFromReplicaRoleSession() throws SQLException {
    assertThatThrownBy(() ->
            controlDatabase.execute("set session_replication_role = replica", "delete from event"))
        .hasMessageContaining("append-only");
    assertUntouched();
  }

  private void assertRefusedOrWithoutEffect(DataSource source, String sql) throws SQLException {
    try {
      Sql.execute(source, sql);
      assertThat(sql).startsWith("grant");
      assertRefused(source, "delete from event");
    } catch (SQLException e) {
      assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo(INSUFFICIENT_PRIVILEGE);
    }
    assertUntouched();
  }

  private void assertRefused(DataSource source, String sql) throws SQLException {
    assertThatThrownBy(() -> Sql.execute(source, sql))
        .isInstanceOfSatisfying(
            SQLException.class,
            exception ->
                assertThat(exception.getSQLState())
                    .as(Objects.toString(exception.getMessage()))
                    .isEqualTo(INSUFFICIENT_PRIVILEGE));
    assertUntouched();
  }

  private void assertUntouched() throws SQLException {
    assertThat(verify(null))
        .satisfies(report -> assertThat(report.intact()).isTrue())
        .satisfies(report -> assertThat(report.events()).isEqualTo(3));
  }
}
