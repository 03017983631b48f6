package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Optional;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.junit.jupiter.api.Test;

/** Real servers are checked, discovered and asked for their rights over REST. */
final class AdmissionIT extends UnchangedInventory {
  @Test
  void aServerThatCannotBeWatchedIsRefusedAtTheFieldToBlame()
      throws IOException, InterruptedException {
    Credentials observer = system.orders().observer();
    LabNode node = system.orders().nodes().getFirst();
    int web = system.program().program().uri().getPort();
    assertRefused(node("db9.invalid", 5432, observer), "host", "does not resolve");
    assertRefused(node("127.0.0.1", web, observer), "port", "not respond as a PostgreSQL server");
    assertRefused(node("127.0.0.1", 1, observer), "port", "refused");
    Credentials wrong = new Credentials(observer.user(), "wrong", observer.database());
    assertRefused(
        node("localhost", node.address().port(), wrong),
        "password",
        "password authentication failed");
    try (FakePostgres12 old = new FakePostgres12()) {
      assertRefused(node("127.0.0.1", old.port(), observer), "host", "PostgreSQL 12.22");
    }
  }

  @Test
  void noFileIsReadForAPasswordThatTheInstallationDidNotOpen()
      throws IOException, InterruptedException {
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
    AdminRestClient.Answer refused = adminRestClient.post("/clusters/orders/nodes", JSON, json);
    assertThat(refused.status()).as(refused.text()).isEqualTo(400);
    assertThat(refused.reason(field)).as(refused.text()).contains(reason);
  }

  private static String node(String host, int port, Credentials credentials) {
    return """
    {"name":"extra","region":"eu-central-1","host":"%s","port":%d,"user":"%s","password":"%s",\
    "database":"%s"}\
    """
        .formatted(host, port, credentials.user(), credentials.password(), credentials.database());
  }

  @Test
  void aClusterIsDiscoveredFromAStandby() throws IOException, InterruptedException {
    Credentials observer = system.orders().observer();
    LabNode primary = system.orders().primary().orElseThrow();
    LabNode standby =
        system.orders().nodes().stream()
            .filter(node -> !node.name().equals(primary.name()))
            .findFirst()
            .orElseThrow();
    String form =
        """
        {"host":"127.0.0.1","port":%d,"user":"%s","password":"%s","database":"%s",\
        "region":"eu-central-1","name":"orders"}\
        """
            .formatted(
                standby.server().port(), observer.user(), observer.password(), observer.database());
    JsonNode found = adminRestClient.post("/clusters/discover", JSON, form).json();
    assertThat(found.path("created").asBoolean()).isFalse();
    assertThat(found.toString()).doesNotContain(observer.password());
    Optional<JsonNode> main =
        found
            .path("cluster")
            .path("nodes")
            .valueStream()
            .filter(node -> node.path("role").asText().equals("primary"))
            .findFirst();
    assertThat(main).as(found.toString()).isPresent();
    assertThat(found.toString())
        .contains(
            "\"" + standby.name() + "\"",
            "Creating the cluster would fail: there is a cluster orders");
  }

  @Test
  void whatServersNeedFirstIsMadeForThem() throws IOException, InterruptedException {
    JsonNode admission = adminRestClient.get("/admission?host=127.0.0.1&user=watcher").json();

    assertThat(admission.path("hba").asText()).contains("watcher  127.0.0.1/32");
    assertThat(admission.path("sql").asText()).contains("GRANT failover_act TO watcher;");
    assertThat(adminRestClient.get("/admission?host=no%20host").status()).isEqualTo(400);
    assertThat(adminRestClient.get("/admission?port=abc").status()).isEqualTo(400);
  }

  @Test
  void whatTheProgramMayDoOnAServerIsAskedOfTheServer() throws IOException, InterruptedException {
    JsonNode rights = adminRestClient.get("/clusters/orders/nodes/orders-us-east-1/rights").json();

    assertThat(rights.path("items").findValuesAsText("right"))
        .contains("watch", "promote", "set-primary-conninfo", "keep-slots");
    assertThat(
            rights
                .path("items")
                .valueStream()
                .filter(item -> !item.path("given").asBoolean())
                .map(item -> item.path("right").asText()))
        .containsExactlyInAnyOrder("end-sessions-of-superusers");
    assertThat(adminRestClient.get("/clusters/orders/nodes/nobody/rights").status()).isEqualTo(404);
  }
}
