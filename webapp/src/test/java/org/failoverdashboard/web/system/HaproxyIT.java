package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A real HAProxy asks the program which node takes writes. */
@Tag("routing")
@Tag("fault")
final class HaproxyIT {
  private final RunningSystem system = RunningSystem.get();
  private final LabCluster orders = system.orders();
  private final int port = PortAllocator.shared().next();
  private @Nullable Process haproxy;

  @BeforeEach
  void startHaproxy() throws IOException {
    system.dashboard().awaitHealthy();
    Path configuration = system.directory("haproxy").resolve("haproxy.cfg");
    Files.writeString(configuration, configuration());
    haproxy =
        new ProcessBuilder("sh", "-c", "PATH=$PATH:/usr/sbin exec haproxy -db -f " + configuration)
            .redirectErrorStream(true)
            .redirectOutput(configuration.resolveSibling("haproxy.log").toFile())
            .start();
  }

  @AfterEach
  void stopHaproxy() {
    if (haproxy != null) {
      haproxy.destroyForcibly();
    }
    system.dashboard().awaitHealthy();
  }

  @Test
  void writesFollowTheNewPrimary() {
    LabNode before = orders.primary().orElseThrow();
    assertThat(awaitWriteThroughHaproxy()).isEqualTo(before.server().port());

    before.server().killHost();

    int after =
        system.await(
            "a write through HAProxy on another node",
            () -> write().filter(writePort -> writePort != before.server().port()));
    assertThat(after).isEqualTo(orders.primary().orElseThrow().server().port());
  }

  /** Sessions to healthy databases are no business of the program's restart. */
  @Test
  void connectionsSurviveDashboardOutage() throws Exception {
    awaitWriteThroughHaproxy();
    try (Connection session = system.await("a session through HAProxy", this::sessionOnPrimary)) {
      system.dashboard().program().liberty().kill();
      try {
        system.time().sleep(Duration.ofSeconds(3));
        assertThat(session.isValid(2)).isTrue();
        awaitWriteThroughHaproxy();
      } finally {
        system.dashboard().program().liberty().start();
        system.dashboard().program().awaitReady();
      }
      system.dashboard().awaitHealthy();
      assertThat(session.isValid(2)).isTrue();
    }
  }

  /** A standby is taken for up until the program was asked about it, and rightly cut off then. */
  private Optional<Connection> sessionOnPrimary() {
    Credentials writer = orders.writer();
    try {
      return Optional.of(
          DriverManager.getConnection(
              url() + "&targetServerType=primary&hostRecheckSeconds=0",
              writer.user(),
              writer.password()));
    } catch (SQLException notReady) {
      return Optional.empty();
    }
  }

  private String url() {
    return "jdbc:postgresql://127.0.0.1:%d/%s?sslmode=disable&connectTimeout=2&socketTimeout=5"
        .formatted(port, orders.writer().database());
  }

  private int awaitWriteThroughHaproxy() {
    return system.await("a write through HAProxy", this::write);
  }

  /** Commits a row through HAProxy and says on which server's port. */
  private Optional<Integer> write() {
    Credentials writer = orders.writer();
    try (Connection connection =
            DriverManager.getConnection(url(), writer.user(), writer.password());
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "INSERT INTO ticks (id, at) SELECT coalesce(max(id), 0) + 1, now() FROM ticks"
                    + " RETURNING current_setting('port')::int")) {
      row.next();
      return Optional.of(row.getInt(1));
    } catch (SQLException notReady) {
      return Optional.empty();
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
    Files.writeString(
        configuration,
        "defaults\n  mode http\n  timeout connect 1s\n  timeout client 1m\n  timeout server 1m\n"
            + documentedConfig.replace("/etc/haproxy", directory + "")
            + codeBlock(page, "listen agents"));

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
  }

  private static String codeBlock(String page, String prefix) {
    int start = page.indexOf(prefix);
    return page.substring(start, page.indexOf("```", start));
  }

  /**
   * Word for word what the quickstart shows, with the names, addresses and ports of this machine.
   * Packages have defaults for web servers, which would refuse what databases say, and cut whoever
   * is idle.
   */
  private String configuration() throws IOException {
    String quickstart = Files.readString(Path.of("../docs/getting-started/quickstart.md"));
    List<String> lines = codeBlock(quickstart, "listen billing").lines().toList();
    assertThat(lines)
        .filteredOn(line -> line.strip().startsWith("server "))
        .as("a primary, and the two standbys that commits may wait for")
        .hasSize(3);
    String server =
        lines.stream().filter(line -> line.contains("server billing-1")).findFirst().orElseThrow();
    String servers =
        orders.nodes().stream()
            .map(node ->
                server
                    .replace("10.1.0.4:5432", node.address().toString())
                    .replace("clusters/billing", "clusters/orders")
                    .replace("billing-1", node.name()))
            .collect(Collectors.joining("\n", "", "\n"));
    String section =
        lines.stream()
            .filter(line -> !line.strip().startsWith("server "))
            .collect(Collectors.joining("\n", "", "\n"));
    assertThat(section).contains("bind :5432", "agent-addr 10.0.0.9 agent-port 9480");
    return """
    defaults
      mode http
      timeout connect 1s
      timeout client 1s
      timeout server 1s
    """
        + section
            .replace("bind :5432", "bind 127.0.0.1:" + port)
            .replace("10.0.0.9", "127.0.0.1")
            .replace("9480", Integer.toString(system.agentPort()))
        + servers;
  }
}
