package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.system.RunningSystem;
import org.failoverdashboard.web.system.TestDependents;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.PreferQueryMode;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/**
 * Fails over to standbys that lack one application's pg_hba.conf entry and a backup server's slot.
 */
@Tag("forms")
@Tag("fault")
final class DependentsIT {

  private static final String ADDRESS = "127.0.0.7";
  private static final String SHOP = "<b>shop</b>";

  private final RunningSystem system = RunningSystem.get();
  private final DashboardClient client = system.dashboard().client();
  private final LabCluster orders = system.orders();
  private final List<Connection> sessions = new ArrayList<>();

  @BeforeEach
  void connectClients() throws Exception {
    system.dashboard().awaitHealthy();
    SqlClient.on(primary())
        .execute(
            "drop role if exists wiki, batch, backup, apps, \"" + SHOP + "\"",
            "create role apps",
            "create role wiki login in role apps",
            "create role batch login in role wiki",
            "create role backup login replication",
            "create role \"" + SHOP + "\" login",
            "select pg_create_physical_replication_slot('barman', true)");
    for (LabNode node : orders.nodes()) {
      admit(node, "all +apps");
      admit(node, "replication backup");
    }
    admit(primary(), "postgres \"" + SHOP + "\"");
    for (String user : List.of("wiki", "batch", SHOP)) {
      connect(dataSource(user));
    }
    streamWal();
  }

  @AfterEach
  void removeClients() throws Exception {
    for (Connection session : sessions) {
      session.close();
    }
    system.dashboard().awaitHealthy();
    for (LabNode node : orders.nodes()) {
      Files.write(
          hbaFile(node),
          Files.readAllLines(hbaFile(node)).stream().filter(it -> !it.contains(ADDRESS)).toList());
      SqlClient.on(node)
          .execute(
              "select pg_reload_conf()",
              "select pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name ~ 'barman$'");
    }
    system.awaitCondition(
        "no test client is listed",
        () -> {
          List<String> ids = idsOf(ADDRESS);
          ids.forEach(id ->
              client.send(
                  "POST",
                  "/api/v1/clusters/orders/dependents/" + id + "/dismiss",
                  "{\"reason\": \"the test has ended\"}"));
          return ids.isEmpty();
        });
  }

  @Test
  void warnsBeforeAFailoverAndShowsWhoReturnedAfterIt() throws Exception {
    system.awaitCondition(
        "all clients are known",
        () -> findings().contains("would reject user " + SHOP) && idsOf(ADDRESS).size() == 4);
    assertThat(findings()).doesNotContain("user wiki", "user batch", "consumer-refused");

    LabNode before = primary();
    before.server().killHost();
    system.await("a new primary", () -> orders.primary().filter(node -> node != before));
    String incident = "/incidents/" + system.awaitEndedIncident(before).path("id").asText();
    connect(dataSource("wiki"));
    assertThatThrownBy(dataSource(SHOP)::getConnection)
        .hasMessageContaining("no pg_hba.conf entry");
    Eventually.holds(
        "both alerts open",
        Duration.ofSeconds(90),
        () -> alerts().contains("rejects user " + SHOP) && alerts().contains("slot barman"));
    assertThat(alerts()).doesNotContain("user batch");
    assertThat(system.runCli("list orders")).contains("some clients cannot write");

    try (DashboardBrowser browser = new DashboardBrowser(system, BrowserProfile.LIGHT)) {
      browser.signIn(incident).awaitLive();
      assertThat(browser.find("#returns [data-state=LOCKED_OUT]")).containsText(SHOP);
      assertThat(browser.find("#returns tr:has-text('wiki')"))
          .hasAttribute("data-state", "RETURNED");
      assertThat(browser.find("#returns tr:has-text('barman')")).containsText("Not returned");
      assertThat(browser.find("#summary")).containsText("Add the locked-out application");
      browser.checkPageAtAllWidths("dependents-incident");
      dismissConsumer(browser);

      admit(primary(), "postgres \"" + SHOP + "\"");
      connect(dataSource(SHOP));
      system.awaitCondition(
          "both alerts end", () -> !alerts().matches(".*(application-locked-out|consumer-lost).*"));
      browser.open(incident).awaitLive();
      assertThat(browser.find("#returns tr:has-text('shop')"))
          .hasAttribute("data-state", "RETURNED");
    }
    String batch = idsOf("user batch").getFirst();
    assertThat(system.runCli("dependents orders")).containsPattern(batch + " .* user batch");
    assertThat(system.runCli("dismiss-dependent " + batch + " --reason retired"))
        .contains("Dismissed " + batch + " in orders.");
    assertThat(system.runCli("dismiss-dependent " + batch + " orders --reason again"))
        .contains("No dependent has the id");
  }

  private static void dismissConsumer(DashboardBrowser browser) {
    browser.open("/clusters/orders/clients").awaitLive();
    assertThat(browser.find("#dependents [data-state=LOST]")).containsText("barman");
    browser.checkPageAtAllWidths("dependents");
    browser.find("#dependents [data-state=LOST] button").click();
    browser.find("#dismiss-dependent-reason").fill("the backup server was retired");
    browser.find("dialog[open] [type=submit]").click();
    assertThat(browser.find("#dependents")).not().containsText("barman");
  }

  private void streamWal() throws SQLException {
    PGSimpleDataSource source = dataSource("backup");
    source.setReplication("true");
    source.setAssumeMinServerVersion("13");
    source.setPreferQueryMode(PreferQueryMode.SIMPLE);
    PGReplicationStream stream =
        connect(source)
            .unwrap(PGConnection.class)
            .getReplicationAPI()
            .replicationStream()
            .physical()
            .withSlotName("barman")
            .withStartPosition(
                LogSequenceNumber.valueOf(
                    SqlClient.on(primary()).text("select pg_current_wal_flush_lsn()")))
            .start();
    stream.forceUpdateStatus();
  }

  private PGSimpleDataSource dataSource(String user) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(primary().server().jdbcUrl("postgres"));
    source.setUser(user);
    source.setLocalSocketAddress(ADDRESS);
    return source;
  }

  /** Retries, because a reload of pg_hba.conf is asynchronous. */
  private Connection connect(PGSimpleDataSource source) {
    sessions.add(
        system.await(
            "a login of " + source.getUser(),
            () -> {
              try {
                return Optional.of(source.getConnection());
              } catch (SQLException _) {
                return Optional.empty();
              }
            }));
    return sessions.getLast();
  }

  private static void admit(LabNode node, String databaseAndUser) throws IOException {
    Files.writeString(
        hbaFile(node),
        "host " + databaseAndUser + " " + ADDRESS + "/32 trust\n",
        StandardOpenOption.APPEND);
    SqlClient.on(node).execute("select pg_reload_conf()");
  }

  private static Path hbaFile(LabNode node) {
    return node.server().dataDirectory().resolve("pg_hba.conf");
  }

  private LabNode primary() {
    return orders.primary().orElseThrow();
  }

  private String findings() {
    return client.get("/api/v1/clusters/orders/readiness?now=true").path("findings").toString();
  }

  private String alerts() {
    return client.get("/api/v1/alerts").path("open").toString();
  }

  private List<String> idsOf(String text) {
    return TestDependents.list(client, "orders")
        .filter(it -> it.path("description").asText().contains(text))
        .map(it -> it.path("id").asText())
        .toList();
  }
}
