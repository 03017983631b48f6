package org.failoverdashboard.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("storage")
final class DataDirectoryTemplatesIT {
  @TempDir private Path directory;
  private int preparations;

  @Test
  void copyHasPreparedDataAndItsOwnIdentifierAndSurvivesACrash() {
    try (PostgresServer first = start("first")) {
      SqlClient original = SqlClient.on(first, "postgres");
      original.execute("insert into t values (2)");
      try (PostgresServer second = start("second")) {
        SqlClient copy = SqlClient.on(second, "postgres");
        copy.execute("insert into t values (3)");
        second.killHost();
        second.start();

        String identifier = "select system_identifier from pg_control_system()";
        assertThat(preparations).isOne();
        assertThat(copy.numbers("select i from t order by i")).containsExactly(1L, 3L);
        assertThat(copy.number(identifier)).isNotEqualTo(original.number(identifier));
      }
    }
  }

  private PostgresServer start(String name) {
    PostgresServer server =
        new PostgresServer(
            PostgresSettings.of(
                name, directory.resolve(name), PortAllocator.shared().next(), "secret"),
            new SystemTime());
    DataDirectoryTemplates.initialize(
        server,
        directory.toString(),
        () -> {
          preparations++;
          server.start();
          SqlClient.on(server, "postgres").execute("create table t as select 1 as i");
        });
    server.start();
    return server;
  }
}
