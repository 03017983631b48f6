package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabPgBouncer;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Routes two clusters through a real HAProxy with the generated configuration. */
@Tag("routing")
@Tag("fault")
final class HaproxyIT {
  private static final String MISROUTED = "clients-misrouted";
  private static final String REFUSED = "refused";

  private final RunningSystem system = RunningSystem.get();
  private final DashboardClient client = system.dashboard().client();
  private final AdminRestClient rest = new AdminRestClient(system.dashboard().program());
  private final LabCluster orders = system.orders();
  private final LabCluster catalog = system.catalog();
  private final TestHaproxy haproxy = new TestHaproxy(system.directory("haproxy"));
  private final Map<LabCluster, Integer> ports =
      Map.of(orders, assignedPort(orders), catalog, assignedPort(catalog));
  private String configuration = "";

  @BeforeEach
  void startHaproxy() throws Exception {
    system.dashboard().awaitHealthy();
    configuration = rest.get("/haproxy").text();
    haproxy.load(configuration);
    awaitPrimary(orders);
  }

  @AfterEach
  void stopHaproxy() {
    haproxy.close();
    declare("{}");
    system.dashboard().awaitHealthy();
    system.awaitCondition("no routing alert", () -> alert(MISROUTED).isEmpty());
  }

  @Test
  void eachClusterHasItsOwnPortsAlsoRightAfterAReload() throws IOException {
    for (LabCluster cluster : List.of(orders, catalog)) {
      haproxy.load(configuration);
      assertOnlyPrimaryIsReached(cluster);
    }
    awaitReadsOn(RunningSystem.standbyOf(catalog));
    assertThat(put("{\"haproxy_port\": %d}".formatted(ports.get(catalog) + 1)).body().toString())
        .contains("used twice", "catalog and orders");
  }

  @Test
  @Tag("smoke")
  void writesFollowAFailoverAndTheIncidentHasTheirOutage() {
    declareAddressOf(orders);
    awaitConfirmedRoute();
    LabNode before = primary(orders);

    before.server().killHost();

    String incident = awaitReplacementOf(before).path("id").asText();
    awaitPrimary(orders);
    assertThat(primary(orders)).isNotSameAs(before);
    assertThat(awaitClientOutage(incident)).isPositive();
  }

  @Test
  void readerSurvivesALagButLeavesAStandbyThatHasStoppedReplaying() throws SQLException {
    SqlClient standby = SqlClient.on(RunningSystem.standbyOf(catalog));
    try (Connection reader = connectToStandby()) {
      standby.execute("select pg_wal_replay_pause()");
      SqlClient.on(primary(catalog)).execute("select lo_unlink(lo_create(0))");

      awaitReadsOn(primary(catalog));
      assertThat(reader.isValid(2)).as("the session above the lag limit").isTrue();
      Eventually.holds("the session is closed", Duration.ofSeconds(30), () -> !reader.isValid(2));
    } finally {
      standby.execute("select pg_wal_replay_resume()");
    }
    awaitReadsOn(RunningSystem.standbyOf(catalog));
  }

  private Connection connectToStandby() throws SQLException {
    awaitReadsOn(RunningSystem.standbyOf(catalog));
    return connect(catalog, haproxy.port(ports.get(catalog) + 1));
  }

  private void awaitReadsOn(LabNode node) {
    system.awaitCondition(
        "reads reach " + node.name(),
        () -> reached(catalog, ports.get(catalog) + 1).equals(serverPort(node)));
  }

  @Test
  void dashboardOutageKeepsRoutesButConfirmsNoNewOnes() throws Exception {
    try (Connection session = connect(orders, haproxy.port(ports.get(orders)));
        Connection reader = connectToStandby();
        TestHaproxy restarted = new TestHaproxy(system.directory("haproxy-2"))) {
      system.dashboard().program().liberty().kill();
      try {
        restarted.load(configuration);
        for (int attempt = 0; attempt < 6; attempt++) {
          assertThat(reachedAt(orders, restarted.port(ports.get(orders)))).isEqualTo(REFUSED);
        }
        assertOnlyPrimaryIsReached(orders);
      } finally {
        system.dashboard().program().liberty().start();
        system.dashboard().program().awaitReady();
      }
      system.dashboard().awaitHealthy();
      assertThat(session.isValid(2)).isTrue();
      assertThat(reader.isValid(2)).isTrue();
      system.awaitCondition(
          "a route",
          () ->
              reachedAt(orders, restarted.port(ports.get(orders)))
                  .equals(serverPort(primary(orders))));
    }
  }

  @Test
  void deletedNodeOrClusterIsNotMisroutedAfterAReload() throws Exception {
    try {
      assertThat(
              rest.delete("/clusters/catalog/nodes/" + RunningSystem.standbyOf(catalog).name(), "*")
                  .status())
          .isEqualTo(204);
      haproxy.load(configuration);
      assertOnlyPrimaryIsReached(catalog);
      assertEarlierSectionReachesPrimary();
      awaitFinding(catalog, "load-balancer-outdated");

      assertThat(rest.delete("/clusters/catalog", "*").status()).isEqualTo(204);
      assertEarlierSectionReachesPrimary();
      assertThat(
              system
                  .await("an alert", () -> alert("deleted-cluster-polled"))
                  .path("summary")
                  .asText())
          .contains("catalog");
      haproxy.load(configuration);
      assertThat(
              List.of(reached(catalog, ports.get(catalog)), reached(catalog, ports.get(catalog))))
          .containsOnly(REFUSED);
    } finally {
      system.dashboard().importInventory(Programs::withoutCoolDown);
    }
    assertThat(assignedPort(catalog)).isEqualTo(ports.get(catalog));
  }

  /** Releases before the complete configuration printed servers that start as up. */
  private void assertEarlierSectionReachesPrimary() throws IOException {
    haproxy.load(configuration.replace(" ready\\n\" disabled", "\\n\""));
    system.awaitCondition(
        "only the primary is reached",
        () -> reachedByMany(catalog).equals(Set.of(serverPort(primary(catalog)))));
  }

  @Test
  void failoverAvoidsAStandbyWithoutARoute() throws IOException {
    String unrouted = predictedNode();
    loadWithout(unrouted);
    String predicted = predictedNode();
    LabNode before = primary(orders);

    // A clean shutdown leaves both standbys with the same data.
    before.server().stop(PostgresServer.StopMode.FAST);

    assertThat(awaitReplacementOf(before).path("new_primary").asText())
        .isEqualTo(predicted)
        .isNotEqualTo(unrouted);
  }

  @Test
  void unroutedPrimaryIsCriticalAndKeepsItsIncidentOpen() throws IOException {
    declareAddressOf(orders);
    awaitConfirmedRoute();
    LabNode before = primary(orders);
    String target = RunningSystem.standbyOf(orders).name();
    loadWithout(target);
    String path = "/api/v1/clusters/orders/switchover";
    String request = "{\"reason\": \"test\", \"target\": \"" + target + "\", ";
    awaitFinding(orders, target + " is unknown to the load balancer");

    assertThat(
            client
                .send("POST", path, request + "\"dry_run\": true}")
                .body()
                .at("/obstacles/0/lift")
                .asText())
        .isEqualTo("target-not-ready");
    assertThat(
            client.send("POST", path, request + "\"override\": [\"target-not-ready\"]}").status())
        .isEqualTo(202);

    JsonNode alert = Eventually.value("an alert", Duration.ofSeconds(30), () -> alert(MISROUTED));
    long outageKnownNanos = system.time().nanoTime();
    assertThat(alert.path("severity").asText()).isEqualToIgnoringCase("critical");
    awaitFinding(orders, "does not know the primary " + target);
    awaitFinding(orders, "no PostgreSQL server responds");
    assertThat(system.dashboard().status(orders).at("/readiness/clients_misrouted").asBoolean())
        .isTrue();
    JsonNode incident = awaitReplacementOf(before);
    assertThat(incident.path("awaiting_protection").asBoolean()).isTrue();
    long observedMillis = Duration.ofNanos(system.time().nanoTime() - outageKnownNanos).toMillis();
    haproxy.load(configuration);
    assertThat(awaitClientOutage(incident.path("id").asText()))
        .isGreaterThan(incident.path("rto_ms").asLong() + observedMillis);
  }

  @Test
  void addressThatSometimesLeadsToAnotherClusterIsCritical() throws IOException {
    haproxy.load(
        configuration.replace(
            "bind :" + ports.get(catalog) + "\n", "bind :" + ports.get(orders) + "\n"));
    declareAddressOf(orders);

    assertThat(system.await("an alert", () -> alert(MISROUTED)).path("summary").asText())
        .contains("do not reach the primary");
  }

  @Test
  void addressOfAStandbyIsReportedWithItsName() {
    LabNode standby = RunningSystem.standbyOf(orders);
    declare("{\"address\": \"%s\"}".formatted(standby.address()));

    awaitFinding(orders, "connections reach " + standby.name() + " instead of");
  }

  @Test
  void routeThroughAPoolerIsCheckedWithALogin() throws IOException {
    try (LabPgBouncer pooler =
        new LabPgBouncer(orders.spec().directory(), orders, LabNode::replicationAddress)) {
      declare(
          "{\"address\": \"127.0.0.1:%d\", \"user\": \"%s\", \"password\": \"%s\", \"database\": \"%s\"}"
              .formatted(
                  pooler.port(),
                  orders.writer().user(),
                  orders.writer().password(),
                  LabPgBouncer.DATABASE));
      awaitConfirmedRoute();
    }
    awaitFinding(orders, "the login fails");
  }

  private JsonNode awaitReplacementOf(LabNode oldPrimary) {
    system.await("a new primary", () -> orders.primary().filter(node -> node != oldPrimary));
    return system.awaitEndedIncident(oldPrimary);
  }

  private void loadWithout(String node) throws IOException {
    haproxy.load(configuration.replaceAll("  server " + node + " .*\n", ""));
    awaitFinding(orders, node + " is unknown to the load balancer");
  }

  private String predictedNode() {
    return system.await(
        "a predicted promotion",
        () ->
            Pattern.compile("(\\S+) will be promoted")
                .matcher(
                    client.get("/api/v1/clusters/orders/readiness").at("/verdict/reason").asText())
                .results()
                .map(match -> match.group(1))
                .findFirst());
  }

  private int assignedPort(LabCluster cluster) {
    return client
        .get("/api/v1/clusters/" + cluster.spec().name() + "/clients")
        .path("haproxy_port")
        .asInt();
  }

  private void declareAddressOf(LabCluster cluster) {
    declare("{\"address\": \"127.0.0.1:%d\"}".formatted(haproxy.port(ports.get(cluster))));
  }

  private void declare(String clients) {
    DashboardClient.Answer answer = put(clients);
    assertThat(answer.status()).as("%s", answer.body()).isEqualTo(200);
  }

  private DashboardClient.Answer put(String clients) {
    ObjectNode cluster = (ObjectNode) client.get("/api/v1/clusters/orders");
    return client.replace(
        "/api/v1/clusters/orders",
        "*",
        cluster.putNull("nodes").putRawValue("clients", new RawValue(clients)).toString());
  }

  private void awaitConfirmedRoute() {
    system.awaitCondition(
        "a confirmed route",
        () ->
            client
                .get("/api/v1/clusters/orders/clients")
                .at("/address/routed_to")
                .asText()
                .equals(primary(orders).name()));
  }

  private long awaitClientOutage(String incident) {
    return system
        .await(
            "the client outage",
            () ->
                Optional.of(
                        client.get("/api/v1/incidents/" + incident).findPath("client_outage_ms"))
                    .filter(JsonNode::isNumber))
        .asLong();
  }

  private void awaitFinding(LabCluster cluster, String text) {
    system.awaitCondition(
        text,
        () ->
            client
                .get("/api/v1/clusters/" + cluster.spec().name() + "/readiness")
                .path("findings")
                .toString()
                .contains(text));
  }

  private Optional<JsonNode> alert(String kind) {
    return client
        .get("/api/v1/alerts")
        .path("open")
        .valueStream()
        .filter(it -> it.path("kind").asText().equals(kind))
        .findFirst();
  }

  private void awaitPrimary(LabCluster cluster) {
    system.awaitCondition(
        "a route", () -> reached(cluster, ports.get(cluster)).equals(serverPort(primary(cluster))));
  }

  /** On a busy machine, the agent's first reply can come too late for a client. */
  private void assertOnlyPrimaryIsReached(LabCluster cluster) {
    assertThat(reachedByMany(cluster))
        .filteredOn(it -> !it.equals(REFUSED))
        .containsExactly(serverPort(primary(cluster)));
  }

  private Set<String> reachedByMany(LabCluster cluster) {
    return Stream.generate(() -> reached(cluster, ports.get(cluster)))
        .limit(30)
        .collect(Collectors.toSet());
  }

  private String reached(LabCluster cluster, int configuredPort) {
    return reachedAt(cluster, haproxy.port(configuredPort));
  }

  /**
   * Writes, and returns the port of the server that responded. Another cluster rejects the
   * password.
   */
  private static String reachedAt(LabCluster cluster, int port) {
    try (Connection connection = connect(cluster, port)) {
      return Sql.one(
          connection,
          "select current_setting('port'), case when not pg_is_in_recovery() then txid_current() end",
          row -> row.getString(1));
    } catch (SQLException failure) {
      return String.valueOf(failure.getSQLState()).startsWith("08") ? REFUSED : failure.toString();
    }
  }

  private static Connection connect(LabCluster cluster, int port) throws SQLException {
    Credentials writer = cluster.writer();
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:%d/%s?sslmode=disable&connectTimeout=2&socketTimeout=5"
            .formatted(port, writer.database()),
        writer.user(),
        writer.password());
  }

  private static LabNode primary(LabCluster cluster) {
    return cluster.primary().orElseThrow();
  }

  private static String serverPort(LabNode node) {
    return String.valueOf(node.server().port());
  }

  @Test
  void dashboardFrontendRejectsBadAddressesAndAUsedPort() throws Exception {
    for (String addresses : List.of("one,", "one:0", "one%0Abind", "https://one")) {
      assertThat(rest.get("/haproxy?dashboard=" + addresses).text())
          .contains("must be addresses such as");
    }
    declare("{\"haproxy_port\": 443}");
    try {
      assertThat(rest.get("/haproxy?dashboard=127.0.0.1").text())
          .contains("give orders another HAProxy port");
    } finally {
      declare("{\"haproxy_port\": %d}".formatted(ports.get(orders)));
    }
  }

  @Test
  void documentedDashboardFrontendIsValid() throws Exception {
    String page = Files.readString(Path.of("..", "docs", "operations/load-balancing.md"));
    String documentedConfig = codeBlock(page, "frontend dashboard");
    assertThat(documentedConfig.lines().filter(line -> line.strip().startsWith("server ")))
        .as("3.3 expects the name that browsers ask for without it")
        .hasSize(3)
        .allMatch(line -> line.contains(" sni str(") && line.contains(" check-sni "));
    Path directory = system.directory("haproxy");
    Path configuration = directory.resolve("observers.cfg");
    Files.writeString(configuration, documentedConfig.replace("/etc/haproxy", directory + ""));

    Process check =
        new ProcessBuilder(
                "sh",
                "-ec",
                """
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=dashboard -keyout key.pem -out failover-ca.pem
                cat key.pem failover-ca.pem >dashboard.pem
                PATH=$PATH:/usr/sbin; haproxy -c -f observers.cfg
                """)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();

    String output = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(check.waitFor()).as(output).isZero();
    assertThat(output).doesNotContain("missing timeouts");
  }

  private static String codeBlock(String page, String prefix) {
    int start = page.indexOf(prefix);
    return page.substring(start, page.indexOf("```", start));
  }
}
