package org.failoverdashboard.failover.internal.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import org.failoverdashboard.common.network.ServerTls;
import org.failoverdashboard.fixtures.ClearTextLoginServer;
import org.failoverdashboard.jdbc.MultiHostDataSource;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClearTextPasswordTest {
  @AutoClose private final ClearTextLoginServer server = new ClearTextLoginServer();

  ClearTextPasswordTest() throws IOException {}

  @Test
  void poolerDoesNotGetIt() {
    Credentials login = new Credentials("admin", "secret", "pgbouncer");

    SQLException failure =
        catchThrowableOfType(
            SQLException.class,
            () -> PgBouncerConsole.connect(server.address(), login, ServerTls.PREFERRED, Map.of()));

    assertRefused(failure, "FAILOVER_NODES_TLS");
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "%1$s,%1$s"})
  void controlDatabaseDoesNotGetIt(String hosts) {
    MultiHostDataSource source = new MultiHostDataSource();
    source.setUrl("jdbc:postgresql://" + hosts.formatted(server.address()) + "/failover");

    SQLException failure =
        catchThrowableOfType(SQLException.class, () -> source.getConnection("failover", "secret"));

    assertRefused(failure, "FAILOVER_DB_TLS");
  }

  private void assertRefused(SQLException failure, String setting) {
    assertThat(server.received()).isEmpty();
    assertThat(failure.getSQLState()).isEqualTo("28000");
    assertThat(failure.getMessage()).contains("scram-sha-256", setting + "=verify-full");
  }
}
