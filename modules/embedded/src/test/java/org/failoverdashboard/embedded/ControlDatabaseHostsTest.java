package org.failoverdashboard.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

class ControlDatabaseHostsTest {
  @Test
  void libertyAndCommandsUseTheSameServers() {
    String hosts = "db1, db2:5433,::1,[2001:db8::3]:7";
    PGSimpleDataSource command = new PGSimpleDataSource();
    ControlDatabaseHosts.fromSettings(hosts, "6000").configure(command);
    Map<String, String> variables =
        ControlDatabaseHosts.libertyVariables(
            Map.of("FAILOVER_DB_HOST", hosts, "FAILOVER_DB_PORT", "6000"));
    PGSimpleDataSource libertyDataSource = new PGSimpleDataSource();
    libertyDataSource.setServerNames(
        new String[] {variables.getOrDefault("CONTROL_DB_SERVERS", "")});
    libertyDataSource.setPortNumbers(
        new int[] {Integer.parseInt(variables.getOrDefault("CONTROL_DB_LAST_PORT", ""))});
    libertyDataSource.setTargetServerType(variables.get("CONTROL_DB_SERVER_TYPE"));

    assertThat(libertyDataSource.getUrl())
        .isEqualTo(command.getUrl())
        .startsWith("jdbc:postgresql://db1:6000,db2:5433,[::1]:6000,[2001:db8::3]:7/")
        .contains("targetServerType=primary");
    assertThat(variables).containsEntry("CONTROL_DB_LOGIN_TIMEOUT", "4s");
  }

  @Test
  void singleControlDatabaseHostMayBeReadOnly() {
    assertThat(ControlDatabaseHosts.libertyVariables(Map.of("FAILOVER_DB_HOST", "db"))).isEmpty();
    assertThat(ControlDatabaseHosts.libertyVariables(Map.of("FAILOVER_DB_HOST", "db:1")))
        .containsEntry("CONTROL_DB_SERVER_TYPE", "any");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a,", "a,,b", "a:0,b", "a:65536", "a:x", "a b", "a/db?ssl=false"})
  void rejectsMalformedHostList(String hosts) {
    assertThatThrownBy(() -> ControlDatabaseHosts.fromSettings(hosts, "5432"))
        .hasMessageContaining("FAILOVER_DB_HOST must be");
  }
}
