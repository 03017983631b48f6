package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.system.RunningSystem.standbyOf;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests validation, discovery and privilege checks of real servers over REST. */
@Tag("operations")
final class AdmissionIT extends UnchangedInventory {
  @Test
  void rejectsUnmonitorableServerAndNamesTheOffendingField()
      throws IOException, InterruptedException {
    Credentials credentials = system.orders().dashboardRole();
    LabNode node = system.orders().nodes().getFirst();
    int httpPort = system.dashboard().program().uri().getPort();
    assertRefused(nodeJson("db9.invalid", 5432, credentials), "host", "does not resolve");
    // A web server waits silently for a request line, which looks like a busy PostgreSQL server.
    assertRefused(nodeJson("127.0.0.1", httpPort, credentials), "host", "the address and the port");
    try (ServerSocket mailServer = TcpServer.listen(0, AdmissionIT::greet)) {
      assertRefused(
          nodeJson("127.0.0.1", mailServer.getLocalPort(), credentials),
          "port",
          "not respond as a PostgreSQL server");
    }
    assertRefused(nodeJson("127.0.0.1", 1, credentials), "port", "refused");
    Credentials wrongCredentials =
        new Credentials(credentials.user(), "wrong", credentials.database());
    assertRefused(
        nodeJson("localhost", node.address().port(), wrongCredentials),
        "password",
        "password authentication failed");
    try (ServerSocket oldServer = TcpServer.listen(0, FakePostgres12::serve)) {
      assertRefused(
          nodeJson("127.0.0.1", oldServer.getLocalPort(), credentials), "host", "PostgreSQL 12.22");
    }
  }

  private static void greet(Socket client) throws IOException {
    client.getOutputStream().write("220 ready\r\n".getBytes(StandardCharsets.US_ASCII));
    client.getInputStream().transferTo(OutputStream.nullOutputStream());
  }

  @Test
  void rejectsPasswordFileThatIsNotAllowed() throws IOException, InterruptedException {
    assertRefused(
        """
        {"name":"extra","region":"eu-central-1","host":"127.0.0.1","user":"u",\
        "password_reference":"file:/etc/passwd"}\
        """,
        "password_reference",
        "FAILOVER_SECRETS_DIRECTORY");
  }

  private void assertRefused(String json, String field, String reason)
      throws IOException, InterruptedException {
    AdminRestClient.Answer response = adminRestClient.post("/clusters/orders/nodes", JSON, json);
    assertThat(response.status()).as(response.text()).isEqualTo(400);
    assertThat(response.reason(field)).as(response.text()).contains(reason);
  }

  private static String nodeJson(String host, int port, Credentials credentials) {
    return """
    {"name":"extra","region":"eu-central-1","host":"%s","port":%d,"user":"%s","password":"%s",\
    "database":"%s"}\
    """
        .formatted(host, port, credentials.user(), credentials.password(), credentials.database());
  }

  @Test
  void aClusterIsDiscoveredFromAStandby() throws IOException, InterruptedException {
    Credentials credentials = system.orders().dashboardRole();
    LabNode standby = standbyOf(system.orders());
    String requestJson =
        """
        {"host":"127.0.0.1","port":%d,"user":"%s","password":"%s","database":"%s",\
        "region":"eu-central-1","name":"orders"}\
        """
            .formatted(
                standby.server().port(),
                credentials.user(),
                credentials.password(),
                credentials.database());
    JsonNode discovery = adminRestClient.post("/clusters/discover", JSON, requestJson).json();
    assertThat(discovery.path("created").asBoolean()).isFalse();
    assertThat(discovery.toString()).doesNotContain(credentials.password());
    Optional<JsonNode> primaryNode =
        discovery
            .path("cluster")
            .path("nodes")
            .valueStream()
            .filter(node -> node.path("role").asText().equals("primary"))
            .findFirst();
    assertThat(primaryNode).as(discovery.toString()).isPresent();
    assertThat(discovery.toString())
        .contains(
            "\"" + standby.name() + "\"",
            "Creating the cluster would fail: there is a cluster orders");
  }

  @Test
  void generatesServerSetupInstructions() throws IOException, InterruptedException {
    JsonNode admission = adminRestClient.get("/node-setup?host=127.0.0.1&user=watcher").json();

    assertThat(admission.path("hba").asText()).contains("watcher  127.0.0.1/32");
    assertThat(admission.path("sql").asText()).contains("GRANT failover_act TO watcher;");
    assertThat(adminRestClient.get("/node-setup?host=no%20host").status()).isEqualTo(400);
    assertThat(adminRestClient.get("/node-setup?port=abc").status()).isEqualTo(400);
  }

  @Test
  void privilegesAreQueriedFromTheServer() throws IOException, InterruptedException {
    JsonNode privileges =
        adminRestClient.get("/clusters/orders/nodes/orders-us-east-1/privileges").json();

    assertThat(privileges.path("items").findValuesAsText("right"))
        .contains("watch", "promote", "set-primary-conninfo", "keep-slots");
    assertThat(
            privileges
                .path("items")
                .valueStream()
                .filter(item -> !item.path("given").asBoolean())
                .map(item -> item.path("right").asText()))
        .containsExactlyInAnyOrder("end-sessions-of-superusers");
    assertThat(adminRestClient.get("/clusters/orders/nodes/nobody/privileges").status())
        .isEqualTo(404);
  }
}
