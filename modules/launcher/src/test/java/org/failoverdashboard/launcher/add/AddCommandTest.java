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
  private static final String FOUND =
      """
      {"created":false,"complete":%s,"notes":["billing-2 is away"],"cluster":{"name":"billing","nodes":
      [{"name":"billing-1","role":"primary","host":"10.1.0.4","port":5432,"region":"fsn1"}]}}\
      """;
  private static final String KNOWN =
      """
      {"clusters":[{"name":"billing","nodes":[{"host":"10.1.0.4","port":5432}]}]}\
      """;

  private final Map<String, String> answers = new HashMap<>();
  private final List<String> queries = new ArrayList<>();
  private final List<String> sent = new ArrayList<>();
  private HttpServer program;
  private final ByteArrayOutputStream said = new ByteArrayOutputStream();
  private boolean ready = true;
  private int looks;

  @BeforeEach
  void answer() throws IOException {
    program = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    program.createContext("/api/v1/", this::answer);
    program.start();
    answers.put("GET /inventory", "{\"clusters\":[]}");
    answers.put("GET /admission", "{\"sql\":\"CREATE ROLE x;\",\"command\":\"echo 'hostssl x'\"}");
    answers.put("POST /clusters", "{}");
    answers.put("GET /clusters/billing", "{}");
    answers.put("GET /clusters/billing/policy", "{\"automatic_failover\":false,\"warm_up_ms\":7}");
    answers.put("PUT /clusters/billing/policy", "{}");
  }

  @AfterEach
  void end() {
    program.stop(0);
  }

  private synchronized void answer(HttpExchange exchange) throws IOException {
    String asked =
        exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath().substring(7);
    queries.add(asked + "?" + exchange.getRequestURI().getQuery());
    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    if (!exchange.getRequestMethod().equals("GET")) {
      sent.add((asked + " " + body).strip());
    }
    String known =
        asked.endsWith("/readiness")
            ? "{\"ready\":%s,\"asked_at\":\"%d\",\"findings\":[]}".formatted(ready, looks++)
            : answers.get(asked);
    byte[] answer = String.valueOf(known).getBytes(UTF_8);
    exchange.getResponseHeaders().add("ETag", "\"3\"");
    exchange.sendResponseHeaders(known == null ? 404 : 200, answer.length);
    exchange.getResponseBody().write(answer);
    exchange.close();
  }

  private void add(String... options) {
    Map<String, String> variables =
        Map.of(
            "FAILOVER_HTTP_PORT",
            Integer.toString(program.getAddress().getPort()),
            "FAILOVER_ADMIN_PASSWORD",
            "admin",
            "PGPASSWORD",
            "s3cret");
    TestEnvironment.run(
        AddCommand.class,
        Stream.concat(Stream.of("10.1.0.4", "--region", "fsn1"), Stream.of(options)).toList(),
        TestEnvironment.with(variables, new PrintStream(said, true, UTF_8)));
  }

  @Test
  void newClusterHasAutomaticFailoverOff() {
    answers.put("POST /clusters/discover", FOUND.formatted(true));

    add();

    assertThat(sent.getLast())
        .startsWith("POST /clusters {")
        .contains("\"password\":\"s3cret\"", "\"policy\":{\"automatic_failover\":false}");
  }

  @Test
  void createsClusterWithRequestedProfile() {
    answers.put("POST /clusters/discover", FOUND.formatted(true));

    add("--profile", "fastest");

    assertThat(sent.getLast())
        .contains("\"policy\":{\"automatic_failover\":false,\"profile\":\"fastest\"}");
  }

  @Test
  void changesProfileOfExistingClusterAndKeepsOtherFields() {
    answers.put("GET /inventory", KNOWN);

    add("--profile", "balanced");

    assertThat(sent)
        .containsExactly(
            "PUT /clusters/billing/policy"
                + " {\"automatic_failover\":false,\"warm_up_ms\":7,\"profile\":\"balanced\"}");
  }

  /** A cluster that Patroni manages is never reported as ready. */
  @Test
  void printsHaproxyLinesForUnreadyCluster() {
    answers.put("GET /inventory", KNOWN);
    ready = false;

    add();

    assertThat(said.toString(UTF_8)).contains("HAProxy lines to route clients to the primary");
  }

  @Test
  void reportsFailedPrimaryInsteadOfReadiness() {
    answers.put("GET /inventory", KNOWN);
    answers.put(
        "GET /clusters/billing/status",
        "{\"diagnosis\":{\"kind\":\"PRIMARY_DEAD\",\"evidence\":\"a refuses\"}}");

    add();

    assertThat(said.toString(UTF_8))
        .contains("billing has lost its primary: a refuses.")
        .doesNotContain("could be failed over now");
    assertThat(queries).noneMatch(query -> query.contains("readiness"));
  }

  @Test
  void nothingIsAddedWhileAServerIsMissing() {
    answers.put("POST /clusters/discover", FOUND.formatted(false));

    assertThatThrownBy(this::add)
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("Nothing was added")
        .hasMessageContaining("CREATE ROLE x;")
        .hasMessageContaining("hostssl x");
    assertThat(sent).noneMatch(request -> request.startsWith("POST /clusters {"));
    assertThat(queries)
        .as("a host may have several servers, each with a pg_hba.conf")
        .anySatisfy(query -> assertThat(query).startsWith("GET /admission?").contains("port=5432"));
    add("--incomplete", "on");
    assertThat(sent.getLast()).startsWith("POST /clusters {");
  }

  @Test
  void rerunChangesOnlyRequestedFields() {
    answers.put("GET /inventory", KNOWN);

    add();
    assertThat(sent).isEmpty();

    add("--automatic", "on", "--max-loss-bytes", "16");
    assertThat(sent)
        .containsExactly(
            "PUT /clusters/billing/policy"
                + " {\"automatic_failover\":true,\"warm_up_ms\":7,\"max_loss_bytes\":16}");
  }

  @Test
  void loseNothingEnablesSynchronousReplication() {
    answers.put("GET /clusters/billing/lose-nothing", "{\"summary\":\"Commits wait.\"}");
    answers.put("GET /inventory", KNOWN);
    String[] both = {"--lose-nothing", "on", "--automatic", "on"};
    assertThatThrownBy(() -> add(both)).isInstanceOf(LauncherException.class);
    assertThat(sent).as("the policy stays where servers refuse").hasSize(1);
    sent.clear();
    answers.put("POST /clusters/billing/lose-nothing", "{}");

    add(both);

    assertThat(sent)
        .containsExactly(
            "POST /clusters/billing/lose-nothing {}",
            "PUT /clusters/billing/policy {\"automatic_failover\":true,\"warm_up_ms\":7}");
    assertThatThrownBy(() -> add("--lose-nothing", "on", "--max-loss-bytes", "7"))
        .hasMessageContaining("Choose one");
  }

  @Test
  void enablesAutomaticFailoverOnlyAfterSynchronousReplication() {
    answers.put("GET /clusters/billing/lose-nothing", "{\"summary\":\"Commits wait.\"}");
    answers.put("POST /clusters/discover", FOUND.formatted(true));

    assertThatThrownBy(() -> add("--lose-nothing", "on", "--automatic", "on"))
        .isInstanceOf(LauncherException.class);

    assertThat(sent)
        .filteredOn(request -> request.startsWith("POST /clusters {"))
        .singleElement()
        .asString()
        .contains("\"automatic_failover\":false");
    assertThat(sent.getLast()).startsWith("POST /clusters/billing/lose-nothing");
  }

  @Test
  void loseNothingRequiresPrimary() {
    answers.put("GET /inventory", KNOWN);
    answers.put("GET /clusters/billing/status", "{\"diagnosis\":{\"kind\":\"PRIMARY_DEAD\"}}");

    assertThatThrownBy(() -> add("--lose-nothing", "on", "--automatic", "on"))
        .hasMessageContaining("needs a primary");
    assertThat(sent).isEmpty();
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
    assertThatThrownBy(() -> add(option, value)).hasMessageContaining(option);
    assertThat(queries).isEmpty();
  }

  @Test
  void changesRegionsOfExistingCluster() {
    answers.put("GET /inventory", KNOWN);
    answers.put("GET /clusters/billing/nodes/billing-1", "{\"region\":\"fsn1\"}");
    answers.put("GET /clusters/billing/nodes/billing-2", "{\"region\":\"fsn1\",\"priority\":7}");
    answers.put("PUT /clusters/billing/nodes/billing-2", "{}");

    add("--regions", "billing-1=fsn1,billing-2=eu-west-1");

    assertThat(sent)
        .containsExactly(
            "PUT /clusters/billing/nodes/billing-2 {\"region\":\"eu-west-1\",\"priority\":7}");
    assertThat(said.toString(UTF_8)).contains("Ignored for an existing cluster: --region.");
  }

  @Test
  void explainsNextStepForUnknownAddressOfKnownCluster() {
    answers.put("GET /inventory", KNOWN.replace("10.1.0.4", "10.1.0.5"));
    answers.put("POST /clusters/discover", FOUND.formatted(true).replace("10.1.0.4", "10.1.0.5"));

    assertThatThrownBy(this::add)
        .hasMessageContaining("10.1.0.4 belongs to the cluster billing")
        .hasMessageContaining("To configure it, run ./failover add 10.1.0.5")
        .hasMessageContaining("Inventory > billing > Add a node");
    assertThat(sent).noneMatch(request -> request.startsWith("POST /clusters {"));
  }

  /** What may be lost from now on goes before what might be lost then. */
  @Test
  void loseNothingOffRestoresPreviousSettings() {
    answers.put("GET /inventory", KNOWN);
    answers.put("DELETE /clusters/billing/lose-nothing", "{\"changes\":[]}");

    add("--lose-nothing", "off", "--max-loss-bytes", "7");

    assertThat(sent)
        .containsExactly(
            "DELETE /clusters/billing/lose-nothing",
            "PUT /clusters/billing/policy"
                + " {\"automatic_failover\":false,\"warm_up_ms\":7,\"max_loss_bytes\":7}");
  }
}
