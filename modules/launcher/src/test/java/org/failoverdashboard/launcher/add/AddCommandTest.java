package org.failoverdashboard.launcher.add;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.TestEnvironment;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the command against a stub of the REST API. */
class AddCommandTest {
  private static final String DISCOVERY_JSON =
      """
      {"created":false,"complete":%s,"notes":["billing-2 is away"],"cluster":{"name":"billing","nodes":
      [{"name":"billing-1","role":"primary","host":"10.1.0.4","port":5432,"region":"fsn1"}]}}\
      """;
  private static final String INVENTORY_JSON =
      """
      {"clusters":[{"name":"billing","nodes":[{"host":"10.1.0.4","port":5432}]}]}\
      """;

  private final Map<String, String> responses = new HashMap<>();
  private final List<String> queries = new ArrayList<>();
  private final List<String> sentRequests = new ArrayList<>();
  private HttpServer server;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private boolean ready = true;
  private int readinessPolls;

  @BeforeEach
  void serveResponses() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/api/v1/", this::serveResponses);
    server.start();
    responses.put("GET /inventory", "{\"clusters\":[]}");
    responses.put(
        "GET /node-setup", "{\"sql\":\"CREATE ROLE x;\",\"command\":\"echo 'hostssl x'\"}");
    responses.put("POST /clusters", "{}");
    responses.put("GET /clusters/billing", "{}");
    responses.put(
        "GET /clusters/billing/policy", "{\"automatic_failover\":false,\"warm_up_ms\":7}");
    responses.put("PUT /clusters/billing/policy", "{}");
  }

  @AfterEach
  void stopServer() {
    server.stop(0);
  }

  private synchronized void serveResponses(HttpExchange exchange) throws IOException {
    String request =
        exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath().substring(7);
    queries.add(request + "?" + exchange.getRequestURI().getQuery());
    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    if (!exchange.getRequestMethod().equals("GET")) {
      sentRequests.add((request + " " + body).strip());
    }
    String responseJson =
        request.endsWith("/readiness")
            ? "{\"ready\":%s,\"asked_at\":\"%d\",\"findings\":[]}"
                .formatted(ready, readinessPolls++)
            : responses.get(request);
    byte[] responseBytes = String.valueOf(responseJson).getBytes(UTF_8);
    exchange.getResponseHeaders().add("ETag", "\"3\"");
    exchange.sendResponseHeaders(responseJson == null ? 404 : 200, responseBytes.length);
    exchange.getResponseBody().write(responseBytes);
    exchange.close();
  }

  private void runAdd(String... options) {
    Map<String, String> variables =
        Map.of(
            "FAILOVER_HTTP_PORT",
            Integer.toString(server.getAddress().getPort()),
            "FAILOVER_ADMIN_PASSWORD",
            "admin",
            "PGPASSWORD",
            "s3cret");
    TestEnvironment.run(
        AddCommand.class,
        Stream.concat(Stream.of("10.1.0.4", "--region", "fsn1"), Stream.of(options)).toList(),
        TestEnvironment.contextWith(variables, new PrintStream(output, true, UTF_8)));
  }

  @Test
  void newClusterHasAutomaticFailoverOff() {
    responses.put("POST /clusters/discover", DISCOVERY_JSON.formatted(true));

    runAdd();

    assertThat(sentRequests.getLast())
        .startsWith("POST /clusters {")
        .contains("\"password\":\"s3cret\"", "\"policy\":{\"automatic_failover\":false}");
  }

  @Test
  void createsClusterWithRequestedProfile() {
    responses.put("POST /clusters/discover", DISCOVERY_JSON.formatted(true));

    runAdd("--profile", "fastest");

    assertThat(sentRequests.getLast())
        .contains("\"policy\":{\"automatic_failover\":false,\"profile\":\"fastest\"}");
  }

  @Test
  void changesProfileOfExistingClusterAndKeepsOtherFields() {
    responses.put("GET /inventory", INVENTORY_JSON);

    runAdd("--profile", "balanced");

    assertThat(sentRequests)
        .containsExactly(
            "PUT /clusters/billing/policy"
                + " {\"automatic_failover\":false,\"warm_up_ms\":7,\"profile\":\"balanced\"}");
  }

  /** A cluster that Patroni manages is never reported as ready. */
  @Test
  void printsHaproxyLinesForUnreadyCluster() {
    responses.put("GET /inventory", INVENTORY_JSON);
    ready = false;

    runAdd();

    assertThat(output.toString(UTF_8)).contains("HAProxy lines to route clients to the primary");
  }

  @Test
  void reportsFailedPrimaryInsteadOfReadiness() {
    responses.put("GET /inventory", INVENTORY_JSON);
    responses.put(
        "GET /clusters/billing/status",
        "{\"diagnosis\":{\"kind\":\"PRIMARY_DEAD\",\"evidence\":\"a refuses\"}}");

    runAdd();

    assertThat(output.toString(UTF_8))
        .contains("billing has lost its primary: a refuses.")
        .doesNotContain("could be failed over now");
    assertThat(queries).noneMatch(query -> query.contains("readiness"));
  }

  @Test
  void clusterIsNotAddedWhileServerIsMissing() {
    responses.put("POST /clusters/discover", DISCOVERY_JSON.formatted(false));

    assertThatThrownBy(this::runAdd)
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("Nothing was added")
        .hasMessageContaining("CREATE ROLE x;")
        .hasMessageContaining("hostssl x");
    assertThat(sentRequests).noneMatch(request -> request.startsWith("POST /clusters {"));
    assertThat(queries)
        .as("a host may have several servers, each with a pg_hba.conf")
        .anySatisfy(
            query -> assertThat(query).startsWith("GET /node-setup?").contains("port=5432"));
    runAdd("--incomplete", "on");
    assertThat(sentRequests.getLast()).startsWith("POST /clusters {");
  }

  @Test
  void rerunChangesOnlyRequestedFields() {
    responses.put("GET /inventory", INVENTORY_JSON);

    runAdd();
    assertThat(sentRequests).isEmpty();

    runAdd("--automatic", "on", "--max-loss-bytes", "16");
    assertThat(sentRequests)
        .containsExactly(
            "PUT /clusters/billing/policy"
                + " {\"automatic_failover\":true,\"warm_up_ms\":7,\"max_loss_bytes\":16}");
  }

  @Test
  void loseNothingOptionEnablesSynchronousReplication() {
    responses.put(
        "GET /clusters/billing/synchronous-replication", "{\"summary\":\"Commits wait.\"}");
    responses.put("GET /inventory", INVENTORY_JSON);
    String[] bothOptions = {"--lose-nothing", "on", "--automatic", "on"};
    assertThatThrownBy(() -> runAdd(bothOptions)).isInstanceOf(LauncherException.class);
    assertThat(sentRequests).as("the policy stays where servers refuse").hasSize(1);
    sentRequests.clear();
    responses.put("POST /clusters/billing/synchronous-replication", "{}");

    runAdd(bothOptions);

    assertThat(sentRequests)
        .containsExactly(
            "POST /clusters/billing/synchronous-replication {}",
            "PUT /clusters/billing/policy {\"automatic_failover\":true,\"warm_up_ms\":7}");
    assertThatThrownBy(() -> runAdd("--lose-nothing", "on", "--max-loss-bytes", "7"))
        .hasMessageContaining("Choose one");
  }

  @Test
  void enablesAutomaticFailoverOnlyAfterSynchronousReplication() {
    responses.put(
        "GET /clusters/billing/synchronous-replication", "{\"summary\":\"Commits wait.\"}");
    responses.put("POST /clusters/discover", DISCOVERY_JSON.formatted(true));

    assertThatThrownBy(() -> runAdd("--lose-nothing", "on", "--automatic", "on"))
        .isInstanceOf(LauncherException.class);

    assertThat(sentRequests)
        .filteredOn(request -> request.startsWith("POST /clusters {"))
        .singleElement()
        .asString()
        .contains("\"automatic_failover\":false");
    assertThat(sentRequests.getLast()).startsWith("POST /clusters/billing/synchronous-replication");
  }

  @Test
  void loseNothingOptionRequiresPrimary() {
    responses.put("GET /inventory", INVENTORY_JSON);
    responses.put("GET /clusters/billing/status", "{\"diagnosis\":{\"kind\":\"PRIMARY_DEAD\"}}");

    assertThatThrownBy(() -> runAdd("--lose-nothing", "on", "--automatic", "on"))
        .hasMessageContaining("needs a primary");
    assertThat(sentRequests).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "--lose-nothing, yes",
    "--automatic, 1",
    "--incomplete, yes",
    "--regions, fsn1",
    "--profile, fast"
  })
  void rejectsInvalidOptionBeforeAnyRequest(String option, String value) {
    assertThatThrownBy(() -> runAdd(option, value)).hasMessageContaining(option);
    assertThat(queries).isEmpty();
  }

  @Test
  void changesRegionsOfExistingCluster() {
    responses.put("GET /inventory", INVENTORY_JSON);
    responses.put("GET /clusters/billing/nodes/billing-1", "{\"region\":\"fsn1\"}");
    responses.put("GET /clusters/billing/nodes/billing-2", "{\"region\":\"fsn1\",\"priority\":7}");
    responses.put("PUT /clusters/billing/nodes/billing-2", "{}");

    runAdd("--regions", "billing-1=fsn1,billing-2=eu-west-1");

    assertThat(sentRequests)
        .containsExactly(
            "PUT /clusters/billing/nodes/billing-2 {\"region\":\"eu-west-1\",\"priority\":7}");
    assertThat(output.toString(UTF_8)).contains("Ignored for an existing cluster: --region.");
  }

  @Test
  void explainsNextStepForUnknownAddressOfKnownCluster() {
    responses.put("GET /inventory", INVENTORY_JSON.replace("10.1.0.4", "10.1.0.5"));
    responses.put(
        "POST /clusters/discover", DISCOVERY_JSON.formatted(true).replace("10.1.0.4", "10.1.0.5"));

    assertThatThrownBy(this::runAdd)
        .hasMessageContaining("10.1.0.4 belongs to the cluster billing")
        .hasMessageContaining("To configure it, run ./failover add 10.1.0.5")
        .hasMessageContaining("Inventory > billing > Add a node");
    assertThat(sentRequests).noneMatch(request -> request.startsWith("POST /clusters {"));
  }

  /** What may be lost from now on goes before what might be lost then. */
  @Test
  void disablingLoseNothingOptionRestoresPreviousSettings() {
    responses.put("GET /inventory", INVENTORY_JSON);
    responses.put("DELETE /clusters/billing/synchronous-replication", "{\"changes\":[]}");

    runAdd("--lose-nothing", "off", "--max-loss-bytes", "7");

    assertThat(sentRequests)
        .containsExactly(
            "DELETE /clusters/billing/synchronous-replication",
            "PUT /clusters/billing/policy"
                + " {\"automatic_failover\":false,\"warm_up_ms\":7,\"max_loss_bytes\":7}");
  }
}
