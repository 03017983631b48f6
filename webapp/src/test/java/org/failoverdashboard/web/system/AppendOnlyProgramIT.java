package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.lab.SqlClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The user and password with which the running program works can append to history, no more. */
@Tag("storage")
class AppendOnlyProgramIT {
  private final RunningSystem system = RunningSystem.get();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "update event set reason = 'nothing happened'",
        "delete from event",
        "truncate event",
        "alter table event disable trigger event_append_only"
      })
  void applicationUserCannotModifyEvents(String sql) throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      assertThatThrownBy(() -> statement.execute(sql))
          .isInstanceOfSatisfying(
              SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("42501"));
    }
  }

  @Test
  void applicationConnectsOnlyAsRestrictedUser() {
    String sql =
        "select distinct usename from pg_stat_activity"
            + " where application_name = 'failover-dashboard' and pid <> pg_backend_pid()";

    assertThat(new SqlClient(this::connect).texts(sql)).containsExactly("failover");
  }

  private Connection connect() throws SQLException {
    PostgresServer database = Objects.requireNonNull(system.dashboard().program().database());
    Path directory = Objects.requireNonNull(system.directory("rights").getParent());
    String password = InstallationSecrets.in(directory).passwordOf("failover");
    return database.connect("failover", "failover", password);
  }
}
