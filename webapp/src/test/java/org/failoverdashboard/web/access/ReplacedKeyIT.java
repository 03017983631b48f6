package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.embedded.ControlDatabaseHandle;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.regions.standalone.SecretTools;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The program ended, its secret key replaced, and started again: who was signed in still is. */
@Tag("access")
final class ReplacedKeyIT {
  private static final String NODE_PASSWORD = "node-secret-4715-kept";
  private static final String INVENTORY_JSON = Staff.inventoryJson("kept", NODE_PASSWORD);

  private final RunningSystem system = RunningSystem.get();
  private final Path directory = system.directory("replaced-key");
  private final DashboardServerSettings settings =
      Programs.settingsKeepingData(directory, Map.of());

  @Test
  void keyRotationKeepsSessionsAndPasswords() throws Exception {
    DashboardServer before = DashboardServer.start(settings, system.time());
    Browser jane = new Browser(before.uri());
    Browser idleBrowser = new Browser(before.uri());
    try {
      before.awaitReady();
      Staff staff = new Staff(before);
      staff.createUser("kept.jane", "viewer");
      jane.signIn("kept.jane", Staff.PASSWORD);
      idleBrowser.signIn("kept.jane", Staff.PASSWORD);
      HttpResponse<String> importResponse =
          staff.admin().rest("POST", "/inventory/import?dry_run=false&check=false", INVENTORY_JSON);
      assertThat(importResponse.statusCode()).as(importResponse.body()).isEqualTo(200);
    } finally {
      before.close();
    }

    InstallationSecrets secrets = rotateKey();

    DashboardServer after = DashboardServer.start(settings, system.time());
    try {
      after.awaitReady();
      assertThat(jane.get("/api/v1/me").body()).contains("kept.jane");
      idleBrowser.removeCookie(Browser.ACCESS_COOKIE);
      assertThat(idleBrowser.get("/api/v1/me").body()).contains("kept.jane");
      idleBrowser.removeCookie(Browser.ACCESS_COOKIE);
      assertThat(idleBrowser.get("/api/v1/me").body()).contains("kept.jane");
    } finally {
      after.kill();
    }
    assertThat(decryptPassword(secrets.secretKey())).isEqualTo(NODE_PASSWORD);
  }

  /** As {@code ./failover rotate-key} does it. */
  private InstallationSecrets rotateKey() throws SQLException {
    InstallationSecrets secrets = InstallationSecrets.withNewKey(directory);
    String previous = String.valueOf(secrets.previousKey());
    try (ControlDatabaseHandle control = ControlDatabaseHandle.open(settings, system.time())) {
      SecretTools.reencrypt(control.dataSource(), secrets.secretKey(), previous, false);
    }
    InstallationSecrets.keyReplaced(directory, system.time().now());
    return secrets;
  }

  private String decryptPassword(String key) throws SQLException {
    try (ControlDatabaseHandle control = ControlDatabaseHandle.open(settings, system.time());
        Connection connection = control.dataSource().getConnection();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("select id, password_encrypted from node")) {
      assertThat(row.next()).isTrue();
      return SecretTools.cipher(key, null).decrypt(row.getObject(1, UUID.class), row.getBytes(2));
    }
  }
}
