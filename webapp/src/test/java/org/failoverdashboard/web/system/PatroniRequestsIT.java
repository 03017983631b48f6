package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests user requests for a cluster that Patroni manages, against a fake Patroni. */
@Tag("managers")
final class PatroniRequestsIT {
  private static final String JSON = "application/json";
  private static final String REASON_JSON = "{\"reason\": \"to try it\"}";
  private static final String CLUSTER =
      """
      {"members": [{"name": "far-1", "role": "leader", "state": "running"},
                   {"name": "far-2", "role": "replica", "state": "streaming"}]}
      """;

  private final RunningSystem system = RunningSystem.get();
  private final AdminRestClient adminRestClient = new AdminRestClient(system.dashboard().program());
  private final HttpServer patroni =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final List<String> changeRequests = new CopyOnWriteArrayList<>();
  private volatile int status = 200;

  PatroniRequestsIT() throws IOException {}

  @BeforeEach
  void importCluster() throws IOException, InterruptedException {
    patroni.createContext("/", this::respond);
    patroni.start();
    String document =
        system
            .externalInventory()
            .replace(
                "- name: far\n",
                "- name: far\n    patroni: http://op:s:t@{host}:%d\n"
                    .formatted(patroni.getAddress().getPort()));
    AdminRestClient.Answer answer =
        adminRestClient.post("/inventory/import?check=false", "application/yaml", document);
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
  }

  @AfterEach
  void deleteCluster() throws IOException, InterruptedException {
    adminRestClient.delete("/clusters/far", "*");
    adminRestClient.delete("/regions/me-south-1", "*");
    patroni.stop(0);
  }

  private void respond(HttpExchange request) throws IOException {
    String body = new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    boolean isRead = request.getRequestMethod().equals("GET");
    if (!isRead) {
      changeRequests.add(
          request.getRequestHeaders().getFirst("Authorization")
              + " "
              + request.getRequestMethod()
              + request.getRequestURI()
              + " "
              + body);
    }
    byte[] responseBody = (isRead ? CLUSTER : "not today").getBytes(StandardCharsets.UTF_8);
    request.sendResponseHeaders(isRead ? 200 : status, responseBody.length);
    request.getResponseBody().write(responseBody);
    request.close();
  }

  @Test
  void pauseStateChangesOnlyIfPatroniAccepts() throws IOException, InterruptedException {
    assertThat(adminRestClient.post("/clusters/far/pause", JSON, REASON_JSON).status())
        .isEqualTo(200);
    assertThat(changeRequests).containsExactly("Basic b3A6czp0 PATCH/config {\"pause\":true}");

    status = 503;
    AdminRestClient.Answer rejection =
        adminRestClient.post("/clusters/far/resume", JSON, REASON_JSON);
    assertThat(rejection.status()).isEqualTo(409);
    assertThat(rejection.json().path("detail").asText()).contains("not resumed", "not today");
    assertThat(adminRestClient.get("/clusters/far").json().path("paused").asBoolean()).isTrue();

    status = 200;
    assertThat(adminRestClient.post("/clusters/far/resume", JSON, REASON_JSON).status())
        .isEqualTo(200);
    assertThat(adminRestClient.get("/clusters/far").json().path("paused").asBoolean()).isFalse();
  }

  @Test
  void configuringCloudNativePgReplacesPatroniSettings() throws IOException, InterruptedException {
    String resource = "\"cloudnativepg\": \"local/databases/far\"";
    assertThat(importFar(resource)).contains("cannot be combined with patroni");
    assertThat(importFar("\"cloudnativepg\": \"../databases/far\""))
        .contains("CONNECTION/NAMESPACE/NAME");

    importFar(resource + ", \"patroni\": \"\"");
    importFar("\"tags\": [\"kubernetes\"]");
    assertThat(adminRestClient.get("/clusters/far").json().path("cloudnativepg").asText())
        .isEqualTo("local/databases/far");
    String dryRun = "{\"reason\": \"to try it\", \"dry_run\": true}";
    assertThat(adminRestClient.post("/clusters/far/switchover", JSON, dryRun).text())
        .contains("FAILOVER_KUBERNETES_DIRECTORY is not set");

    importFar("\"cloudnativepg\": \"\"");
    assertThat(adminRestClient.get("/clusters/far").json().hasNonNull("cloudnativepg")).isFalse();
  }

  private String importFar(String fields) throws IOException, InterruptedException {
    return adminRestClient
        .post("/inventory/import", JSON, "{\"clusters\": [{\"name\": \"far\", " + fields + "}]}")
        .text();
  }

  @Test
  void dryRunChangesNothingInPatroni() throws IOException, InterruptedException {
    String requestJson = "{\"reason\": \"to try it\", \"dry_run\": true}";

    AdminRestClient.Answer answer =
        adminRestClient.post("/clusters/far/switchover", JSON, requestJson);

    assertThat(answer.json().path("reason").asText())
        .as(answer.text())
        .contains("Patroni is asked", "over from far-1");
    assertThat(changeRequests).isEmpty();
  }

  @Test
  void aClusterWithoutPatroniIsNoStandbyCluster() throws IOException, InterruptedException {
    String requestJson = "{\"reason\": \"to try it\", \"dry_run\": true, \"target\": \"orders\"}";

    AdminRestClient.Answer answer =
        adminRestClient.post("/clusters/far/switchover", JSON, requestJson);

    assertThat(answer.json().path("reason").asText())
        .as(answer.text())
        .contains("Patroni API of orders", "not responding");
    assertThat(changeRequests).isEmpty();
  }

  @Test
  void patroniPasswordIsHiddenAndRetained() throws IOException, InterruptedException {
    String patroniUrl = adminRestClient.get("/clusters/far").json().path("patroni").asText();
    assertThat(patroniUrl).isEqualTo("http://op@{host}:" + patroni.getAddress().getPort());
    String exported = adminRestClient.get("/inventory").text();
    assertThat(exported).contains(patroniUrl).doesNotContain("s:t");

    adminRestClient.post("/inventory/import", JSON, exported);
    adminRestClient.post("/clusters/far/pause", JSON, REASON_JSON);

    assertThat(changeRequests).singleElement().asString().startsWith("Basic b3A6czp0 ");
  }
}
