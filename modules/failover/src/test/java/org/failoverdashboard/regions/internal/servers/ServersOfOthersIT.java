package org.failoverdashboard.regions.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.failover.internal.LabServers.awaitQueryResult;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.failover.internal.LabServers.queryValue;
import static org.failoverdashboard.fixtures.NodeFixtures.id;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import jakarta.enterprise.event.Event;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.network.ServerTls;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.regions.api.edits.ClusterDiscovery.DiscoveredCluster;
import org.failoverdashboard.regions.api.edits.DiscoveryForm;
import org.failoverdashboard.regions.api.edits.EditPlan;
import org.failoverdashboard.regions.api.edits.InventoryEdit.ReplacePolicy;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.postgres.SynchronousChoice;
import org.failoverdashboard.regions.api.postgres.TopologyWalker;
import org.failoverdashboard.regions.api.postgres.TopologyWalker.DiscoveredServer;
import org.failoverdashboard.regions.domain.DiscoveryForms;
import org.failoverdashboard.regions.internal.secrets.NodePasswords;
import org.failoverdashboard.regions.internal.secrets.RotatingSecretCipher;
import org.failoverdashboard.regions.internal.secrets.SecretFiles;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * What is asked and set before a cluster is watched, on real servers whose owners have their own
 * ways. Stands here since the lab needs the module that is tested.
 */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("managers")
class ServersOfOthersIT {
  private static final String STANDBY_NAMES_SETTING = "synchronous_standby_names";
  private static final Actor ANN = Actor.user("ann");

  private final Time time = new SystemTime();
  @AutoClose private LabCluster lab;
  private Cluster cluster;
  private JdbcSynchronousReplicationService replicationService;

  @BeforeAll
  void start(@TempDir Path directory) throws SQLException {
    lab =
        LabCluster.start(
            LabSpec.asynchronous("orders", directory, "eu", "us", "ap", "sa")
                .withoutProxies()
                .with(
                    Map.of(
                        "default_transaction_isolation",
                        "serializable",
                        "statement_timeout",
                        "1min",
                        "synchronous_commit",
                        "off")),
            time);
    cluster = cluster("eu", "us", "ap");
    replicationService = createService();
    execute(primary(), "alter role failover set synchronous_commit = on");
    execute(primary(), "alter role failover set default_transaction_read_only = on");
    execute(primary(), "create schema ours");
    execute(
        primary(), "create view ours.pg_stat_replication as select 'nobody' as application_name");
    execute(primary(), "alter role failover set search_path = ours, pg_catalog");
  }

  @BeforeEach
  void resetSynchronousSettings() throws SQLException {
    cluster = cluster("eu", "us", "ap");
    for (LabNode node : lab.nodes()) {
      execute(node, "alter system reset " + STANDBY_NAMES_SETTING);
      execute(node, "alter system reset synchronous_commit");
      execute(node, "select pg_reload_conf()");
      awaitQueryResult(node, "show " + STANDBY_NAMES_SETTING, "");
      awaitQueryResult(node, "show synchronous_commit", "off");
    }
  }

  private LabNode primary() {
    return lab.nodes().getFirst();
  }

  /** A standby under the gate's name stands in for it, because the query sees only the name. */
  @Test
  void discoveryOmitsTheLeaseGate() throws SQLException {
    LabNode standby = lab.nodes().getLast();
    String gate = new GatedList(null, List.of("orders-us"), 1024).gateName();
    String upstream = SqlClient.on(standby).text("show primary_conninfo");
    try (Connection connection = primary().server().connect("postgres")) {
      streamAs(standby, "%s application_name='%s'".formatted(upstream, gate), gate);

      assertThat(DiscoveryQueries.readFacts(connection).standbys()).hasSize(2);
    } finally {
      streamAs(standby, upstream, standby.name());
    }
  }

  private void streamAs(LabNode standby, String upstream, String name) throws SQLException {
    execute(standby, "alter system set primary_conninfo = $$" + upstream + "$$");
    execute(standby, "select pg_reload_conf()");
    awaitQueryResult(
        primary(),
        "select max(state) from pg_stat_replication where application_name = '" + name + "'",
        "streaming");
  }

  @Test
  void discoversClusterRegardlessOfServerAndRoleDefaults() {
    JdbcClusterDiscovery discovery = new JdbcClusterDiscovery();
    discovery.inventory = fake(Inventory.class, (_, _, _) -> ServerTls.PREFERRED);
    discovery.editor =
        fake(
            InventoryEditor.class,
            (_, _, _) -> {
              throw new InventoryConflictException("name", "there is a cluster orders already");
            });
    discovery.addresses = new NodeAddressAllowlist(List.of());
    RotatingSecretCipher cipher =
        new RotatingSecretCipher(Optional.empty(), Optional.empty(), new SecureRandom());
    discovery.passwords =
        new NodePasswords(cipher, Map.<String, String>of()::get, new SecretFiles(Optional.empty()));
    Map<String, String> addresses =
        lab.nodes().stream()
            .collect(Collectors.toMap(LabNode::name, node -> node.address().toString()));

    DiscoveredCluster discovered =
        discovery.discover(discoveryForm(lab.dashboardRole(), addresses));

    assertThat(discovered.notes())
        .containsExactly("Creating the cluster would fail: there is a cluster orders already.");
    assertThat(discovered.complete()).isTrue();
    assertThat(discovered.cluster().nodes())
        .extracting(NodeForm::name)
        .containsExactlyInAnyOrderElementsOf(addresses.keySet());
  }

  private DiscoveryForm discoveryForm(Credentials credentials, Map<String, String> addresses) {
    return new DiscoveryForm(
        "orders",
        "127.0.0.1",
        primary().address().port(),
        credentials.database(),
        credentials.user(),
        credentials.password(),
        null,
        "eu",
        null,
        addresses,
        true);
  }

  /** Its conninfo is a URI, with keywords or without, or the pairs that pg_basebackup writes. */
  @Test
  void standbyKeepsStreamingUnderRecommendedName() throws SQLException {
    LabNode standby = lab.nodes().get(3);
    execute(primary(), "create role streamer login replication password 'what?'");
    String server = "127.0.0.1:" + primary().address().port();
    String before = queryValue(standby, "show primary_conninfo");
    String statement = recommendedRenameStatement();
    String name = statement.replaceAll("(?s).*application_name=([a-z0-9-]+).*", "$1");
    try {
      for (String upstream :
          List.of(
              "postgresql://streamer:what?@" + server,
              "postgres://streamer:what%3F@" + server + "/?",
              "postgresql://streamer:what?@" + server + "?sslmode=disable",
              "user=streamer password=what? host=127.0.0.1 port=" + primary().address().port())) {
        alterSystem(standby, "primary_conninfo", upstream);
        awaitQueryResult(primary(), streamingCountSql(standby.name()), "1");

        runAsPsql(standby, statement);

        awaitQueryResult(primary(), streamingCountSql(name), "1");
        assertThat(queryValue(primary(), streamingCountSql(standby.name())))
            .as(upstream)
            .isEqualTo("0");
      }
    } finally {
      alterSystem(standby, "primary_conninfo", before);
      awaitQueryResult(primary(), streamingCountSql(standby.name()), "1");
    }
  }

  private static String streamingCountSql(String name) {
    return "select count(*) from pg_stat_replication where state = 'streaming'"
        + " and application_name = '"
        + name
        + "'";
  }

  /** Of two standbys that stream under one name. */
  private String recommendedRenameStatement() {
    List<DiscoveredServer> servers =
        Stream.of(0, 1, 2)
            .map(i -> new DiscoveredServer("15/main", lab.nodes().get(i).address(), null, i == 0))
            .toList();
    return DiscoveryForms.proposal(
            discoveryForm(lab.dashboardRole(), Map.of()),
            new TopologyWalker.Result("7431", servers, List.of(), List.of()),
            true)
        .notes()
        .getFirst()
        .split("in psql: ", -1)[1];
  }

  /** It executes what the query before \gexec answers; \\ separates. */
  private static void runAsPsql(LabNode node, String statement) throws SQLException {
    String[] parts = statement.split(Pattern.quote(" \\gexec \\\\ "), -1);
    assertThat(parts).hasSize(2);
    execute(node, queryValue(node, parts[0]));
    execute(node, parts[1]);
  }

  /** The program's own role has another synchronous_commit than the server. */
  @Test
  void commitsWaitForCurrentNodesUntilOriginalSettingsAreRestored() throws Exception {
    String names = replicationService.enable("orders", SynchronousChoice.DEFAULT, ANN);
    assertThat(names).isEqualTo(ManagedStandbyNames.of(List.of("orders-us", "orders-ap")));
    assertThat(cluster.policy().maxLossBytes()).isZero();
    for (LabNode node : lab.nodes().subList(0, 3)) {
      awaitQueryResult(node, "show synchronous_commit", "on");
      awaitQueryResult(node, "show " + STANDBY_NAMES_SETTING, managedList(node));
    }

    cluster = cluster("eu", "us", "sa").with(cluster.policy());
    names = replicationService.enable("orders", SynchronousChoice.DEFAULT, ANN);
    assertThat(names).isEqualTo(managedList(primary()));
    awaitQueryResult(
        lab.node("orders-sa"), "show " + STANDBY_NAMES_SETTING, managedList(lab.node("orders-sa")));
    // The leader instance changes an existing managed list.
    assertThat(queryValue(primary(), "show " + STANDBY_NAMES_SETTING)).contains("orders-ap");

    alterSystem(lab.node("orders-us"), STANDBY_NAMES_SETTING, "chosen");
    assertThatThrownBy(() -> replicationService.enable("orders", SynchronousChoice.DEFAULT, ANN))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("= 'chosen', which was not changed");

    assertThat(replicationService.revert("orders", ANN))
        .contains(
            "orders-eu: reset synchronous_standby_names.",
            "orders-us keeps synchronous_standby_names = 'chosen', which was set outside Failover Dashboard.",
            "Restored max_loss_bytes = 7 in the policy.");
    assertThat(cluster.policy().maxLossBytes()).isEqualTo(7);
    for (String node : List.of("orders-eu", "orders-sa")) {
      awaitQueryResult(lab.node(node), "show " + STANDBY_NAMES_SETTING, "");
      awaitQueryResult(lab.node(node), "show synchronous_commit", "off");
    }
    assertThat(replicationService.revert("orders", ANN))
        .containsExactly(
            "orders-us keeps synchronous_standby_names = 'chosen', which was set outside Failover Dashboard.");
    alterSystem(lab.node("orders-us"), STANDBY_NAMES_SETTING, "");
    assertThat(replicationService.revert("orders", ANN)).isEmpty();
  }

  /** It has the form of the program's own, as readiness advises it. */
  @Test
  void keepsManuallyConfiguredStandbyList() throws Exception {
    String manualList = "ANY 1 (\"orders-ap\", \"orders-us\", \"orders-eu\")";
    List<LabNode> servers = lab.nodes().subList(0, 3);
    for (LabNode node : servers) {
      alterSystem(node, STANDBY_NAMES_SETTING, manualList);
    }

    assertThat(replicationService.revert("orders", ANN))
        .hasSize(3)
        .allSatisfy(message ->
            assertThat(message).contains(" keeps " + STANDBY_NAMES_SETTING + " = '" + manualList));
    for (LabNode node : servers) {
      assertThat(queryValue(node, "show " + STANDBY_NAMES_SETTING)).isEqualTo(manualList);
    }

    String enableResult = replicationService.enable("orders", SynchronousChoice.DEFAULT, ANN);
    assertThat(enableResult).isNotEqualTo(manualList);
    for (LabNode node : servers) {
      awaitQueryResult(node, "show " + STANDBY_NAMES_SETTING, managedList(node));
    }
    replicationService.enable("orders", SynchronousChoice.DEFAULT, ANN);
    replicationService.revert("orders", ANN);
    for (LabNode node : servers) {
      awaitQueryResult(node, "show " + STANDBY_NAMES_SETTING, manualList);
    }
  }

  /** Once it is a standby again it has the list that its fence stands for. */
  @Test
  void restoresNoSettingsWhileServerIsFenced() throws Exception {
    String names = replicationService.enable("orders", SynchronousChoice.DEFAULT, ANN);
    alterSystem(
        lab.node("orders-us"),
        STANDBY_NAMES_SETTING,
        "\"failover-dashboard: nobody, instead of it\"");

    assertThatThrownBy(() -> replicationService.revert("orders", ANN))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageStartingWith("orders-us is fenced");
    awaitQueryResult(primary(), "show " + STANDBY_NAMES_SETTING, names);

    alterSystem(lab.node("orders-us"), STANDBY_NAMES_SETTING, names);
    replicationService.revert("orders", ANN);
    awaitQueryResult(primary(), "show " + STANDBY_NAMES_SETTING, "");
  }

  @Test
  void keepsSettingsChangedManuallyAfterEnabling() throws Exception {
    LabNode clearedNode = lab.node("orders-us");
    alterSystem(primary(), "synchronous_commit", "off");
    replicationService.enable("orders", SynchronousChoice.DEFAULT, ANN);
    awaitQueryResult(primary(), "show synchronous_commit", "on");
    alterSystem(primary(), "synchronous_commit", "remote_apply");
    alterSystem(clearedNode, STANDBY_NAMES_SETTING, "");

    assertThat(replicationService.revert("orders", ANN))
        .contains(
            "orders-eu: reset synchronous_standby_names.",
            "orders-eu keeps synchronous_commit = 'remote_apply', which was set outside Failover Dashboard.",
            "orders-us: reset synchronous_commit.");
    awaitQueryResult(primary(), "show " + STANDBY_NAMES_SETTING, "");
    assertThat(queryValue(primary(), "show synchronous_commit")).isEqualTo("remote_apply");
    awaitQueryResult(clearedNode, "show synchronous_commit", "off");
  }

  private JdbcSynchronousReplicationService createService() throws SQLException {
    execute(primary(), "create database control");
    PGSimpleDataSource controlDatabase = new PGSimpleDataSource();
    controlDatabase.setUrl(primary().server().jdbcUrl("control"));
    controlDatabase.setUser(primary().server().settings().superuser());
    controlDatabase.setPassword(primary().server().settings().password());
    Flyway.configure().dataSource(controlDatabase).load().migrate();
    SqlClient.on(controlDatabase)
        .execute(
            "insert into cluster (id, name, policy) values ('%s', 'orders', '{}')"
                .formatted(cluster.id().value()));
    JdbcSynchronousReplicationService replicationService = new JdbcSynchronousReplicationService();
    replicationService.controlDatabase = controlDatabase;
    replicationService.time = time;
    replicationService.idGenerator = new UuidV7(time, new SecureRandom());
    replicationService.events = fake(Event.class, (_, _, _) -> null);
    replicationService.inventory =
        fake(
            Inventory.class,
            (_, method, _) ->
                switch (method.getName()) {
                  case "cluster" -> Optional.of(cluster);
                  case "requireCluster" -> cluster;
                  case "credentials" -> lab.dashboardRole();
                  default -> ServerTls.PREFERRED;
                });
    replicationService.editor =
        fake(
            InventoryEditor.class,
            (_, _, arguments) -> {
              if (!((InventoryEditor.Options) arguments[1]).dryRun()) {
                cluster = cluster.with(((ReplacePolicy) arguments[0]).form().or(Policy.FASTEST));
              }
              return new EditPlan(List.of(), List.of());
            });
    return replicationService;
  }

  private Cluster cluster(String... regions) {
    List<Node> nodes =
        Stream.of(regions).map(region -> node(lab.node("orders-" + region))).toList();
    return new Cluster(
        new ClusterId(id("orders")),
        "orders",
        Policy.FASTEST.with(PolicyField.MAX_LOSS_BYTES, 7L),
        nodes,
        1,
        nodes.getFirst().id(),
        false,
        1);
  }

  @SuppressWarnings("unchecked") // an event of any type is fired in the same way
  private static <T> T fake(Class<?> type, InvocationHandler handler) {
    return (T) Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
  }

  private void alterSystem(LabNode node, String setting, String value) throws SQLException {
    execute(node, "alter system set " + setting + " = '" + value.replace("'", "''") + "'");
    execute(node, "select pg_reload_conf()");
    awaitQueryResult(node, "show " + setting, value);
  }

  private String managedList(LabNode node) {
    return ManagedStandbyNames.of(
        cluster.nodes().stream()
            .map(Node::name)
            .filter(name -> !name.equals(node.name()))
            .toList());
  }
}
