package org.failoverdashboard.regions.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.failover.internal.LabServers.ask;
import static org.failoverdashboard.failover.internal.LabServers.awaitAnswer;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.fixtures.NodeFixtures.id;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import jakarta.enterprise.event.Event;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.network.ServerTls;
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
import org.junit.jupiter.api.AfterAll;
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
@Tag("slow")
class ServersOfOthersIT {
  private static final String NAMES = "synchronous_standby_names";
  private static final Actor ANN = Actor.person("ann");

  private final Time time = new SystemTime();
  private LabCluster lab;
  private Cluster cluster;
  private JdbcSynchronousReplicationService waiting;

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
    waiting = waiting();
    execute(primary(), "alter role failover set synchronous_commit = on");
    execute(primary(), "alter role failover set default_transaction_read_only = on");
    execute(primary(), "create schema ours");
    execute(
        primary(), "create view ours.pg_stat_replication as select 'nobody' as application_name");
    execute(primary(), "alter role failover set search_path = ours, pg_catalog");
  }

  @AfterAll
  void stop() {
    lab.close();
  }

  @BeforeEach
  void waitForNobody() throws SQLException {
    cluster = cluster("eu", "us", "ap");
    for (LabNode node : lab.nodes()) {
      execute(node, "alter system reset " + NAMES);
      execute(node, "alter system reset synchronous_commit");
      execute(node, "select pg_reload_conf()");
      awaitAnswer(node, "show " + NAMES, "");
      awaitAnswer(node, "show synchronous_commit", "off");
    }
  }

  private LabNode primary() {
    return lab.nodes().getFirst();
  }

  @Test
  void aClusterIsDiscoveredWhateverItsServersAndRolesHaveForADefault() {
    JdbcClusterDiscovery discovery = new JdbcClusterDiscovery();
    discovery.inventory = fake(Inventory.class, (_, _, _) -> ServerTls.WHERE_OFFERED);
    discovery.editor =
        fake(
            InventoryEditor.class,
            (_, _, _) -> {
              throw new InventoryConflictException("name", "there is a cluster orders already");
            });
    discovery.addresses = new NodeAddressAllowlist(List.of());
    RotatingSecretCipher sealing =
        new RotatingSecretCipher(Optional.empty(), Optional.empty(), new SecureRandom());
    discovery.passwords =
        new NodePasswords(
            sealing, Map.<String, String>of()::get, new SecretFiles(Optional.empty()));
    Map<String, String> addresses =
        lab.nodes().stream()
            .collect(Collectors.toMap(LabNode::name, node -> node.address().toString()));

    DiscoveredCluster found = discovery.discover(form(lab.observer(), addresses));

    assertThat(found.notes())
        .containsExactly("Creating the cluster would fail: there is a cluster orders already.");
    assertThat(found.complete()).isTrue();
    assertThat(found.cluster().nodes())
        .extracting(NodeForm::name)
        .containsExactlyInAnyOrderElementsOf(addresses.keySet());
  }

  private DiscoveryForm form(Credentials observer, Map<String, String> addresses) {
    return new DiscoveryForm(
        "orders",
        "127.0.0.1",
        primary().address().port(),
        observer.database(),
        observer.user(),
        observer.password(),
        null,
        "eu",
        null,
        addresses,
        true);
  }

  /** Its conninfo is a URI, with keywords or without, or the pairs that pg_basebackup writes. */
  @Test
  void aStandbyStreamsOnUnderTheNameThatItIsAdvisedToTake() throws SQLException {
    LabNode standby = lab.nodes().get(3);
    execute(primary(), "create role streamer login replication password 'what?'");
    String server = "127.0.0.1:" + primary().address().port();
    String before = ask(standby, "show primary_conninfo");
    String statement = advised();
    String name = statement.replaceAll("(?s).*application_name=([a-z0-9-]+).*", "$1");
    try {
      for (String upstream :
          List.of(
              "postgresql://streamer:what?@" + server,
              "postgres://streamer:what%3F@" + server + "/?",
              "postgresql://streamer:what?@" + server + "?sslmode=disable",
              "user=streamer password=what? host=127.0.0.1 port=" + primary().address().port())) {
        set(standby, "primary_conninfo", upstream);
        awaitAnswer(primary(), streaming(standby.name()), "1");

        runAsPsql(standby, statement);

        awaitAnswer(primary(), streaming(name), "1");
        assertThat(ask(primary(), streaming(standby.name()))).as(upstream).isEqualTo("0");
      }
    } finally {
      set(standby, "primary_conninfo", before);
      awaitAnswer(primary(), streaming(standby.name()), "1");
    }
  }

  private static String streaming(String name) {
    return "select count(*) from pg_stat_replication where state = 'streaming'"
        + " and application_name = '"
        + name
        + "'";
  }

  /** Of two standbys that stream under one name. */
  private String advised() {
    List<DiscoveredServer> servers =
        Stream.of(0, 1, 2)
            .map(i -> new DiscoveredServer("15/main", lab.nodes().get(i).address(), null, i == 0))
            .toList();
    return DiscoveryForms.proposal(
            form(lab.observer(), Map.of()),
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
    execute(node, ask(node, parts[0]));
    execute(node, parts[1]);
  }

  /** The program's own role has another synchronous_commit than the server. */
  @Test
  void commitsWaitForTheNodesOfTodayUntilWhatWasThereBeforeIsGivenBack() throws Exception {
    String names = waiting.enable("orders", SynchronousChoice.DEFAULT, ANN);
    assertThat(names).isEqualTo(ManagedStandbyNames.of(List.of("orders-us", "orders-ap")));
    assertThat(cluster.policy().maxLossBytes()).isZero();
    for (LabNode node : lab.nodes().subList(0, 3)) {
      awaitAnswer(node, "show synchronous_commit", "on");
      awaitAnswer(node, "show " + NAMES, managedList(node));
    }

    cluster = cluster("eu", "us", "sa").with(cluster.policy());
    names = waiting.enable("orders", SynchronousChoice.DEFAULT, ANN);
    assertThat(names).isEqualTo(managedList(primary()));
    awaitAnswer(lab.node("orders-sa"), "show " + NAMES, managedList(lab.node("orders-sa")));
    // The leader instance changes an existing managed list.
    assertThat(ask(primary(), "show " + NAMES)).contains("orders-ap");

    set(lab.node("orders-us"), NAMES, "chosen");
    assertThatThrownBy(() -> waiting.enable("orders", SynchronousChoice.DEFAULT, ANN))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("= 'chosen', which was not changed");

    assertThat(waiting.revert("orders", ANN))
        .contains(
            "orders-eu: reset synchronous_standby_names.",
            "orders-us keeps synchronous_standby_names = 'chosen', which was set outside Failover Dashboard.",
            "Restored max_loss_bytes = 7 in the policy.");
    assertThat(cluster.policy().maxLossBytes()).isEqualTo(7);
    for (String node : List.of("orders-eu", "orders-sa")) {
      awaitAnswer(lab.node(node), "show " + NAMES, "");
      awaitAnswer(lab.node(node), "show synchronous_commit", "off");
    }
    assertThat(waiting.revert("orders", ANN))
        .containsExactly(
            "orders-us keeps synchronous_standby_names = 'chosen', which was set outside Failover Dashboard.");
    set(lab.node("orders-us"), NAMES, "");
    assertThat(waiting.revert("orders", ANN)).isEmpty();
  }

  /** It has the form of the program's own, as readiness advises it. */
  @Test
  void aListThatSomebodySetByHandIsNeverTakenAway() throws Exception {
    String byHand = "ANY 1 (\"orders-ap\", \"orders-us\", \"orders-eu\")";
    List<LabNode> servers = lab.nodes().subList(0, 3);
    for (LabNode node : servers) {
      set(node, NAMES, byHand);
    }

    assertThat(waiting.revert("orders", ANN))
        .hasSize(3)
        .allSatisfy(said -> assertThat(said).contains(" keeps " + NAMES + " = '" + byHand));
    for (LabNode node : servers) {
      assertThat(ask(node, "show " + NAMES)).isEqualTo(byHand);
    }

    String ordered = waiting.enable("orders", SynchronousChoice.DEFAULT, ANN);
    assertThat(ordered).isNotEqualTo(byHand);
    for (LabNode node : servers) {
      awaitAnswer(node, "show " + NAMES, managedList(node));
    }
    waiting.enable("orders", SynchronousChoice.DEFAULT, ANN);
    waiting.revert("orders", ANN);
    for (LabNode node : servers) {
      awaitAnswer(node, "show " + NAMES, byHand);
    }
  }

  /** Once it is a standby again it has the list that its fence stands for. */
  @Test
  void nothingIsGivenBackWhileAServerIsFenced() throws Exception {
    String names = waiting.enable("orders", SynchronousChoice.DEFAULT, ANN);
    set(lab.node("orders-us"), NAMES, "\"failover-dashboard: nobody, instead of it\"");

    assertThatThrownBy(() -> waiting.revert("orders", ANN))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageStartingWith("orders-us is fenced");
    awaitAnswer(primary(), "show " + NAMES, names);

    set(lab.node("orders-us"), NAMES, names);
    waiting.revert("orders", ANN);
    awaitAnswer(primary(), "show " + NAMES, "");
  }

  @Test
  void whatSomebodyChangedSinceTheOrderStays() throws Exception {
    LabNode emptied = lab.node("orders-us");
    set(primary(), "synchronous_commit", "off");
    waiting.enable("orders", SynchronousChoice.DEFAULT, ANN);
    awaitAnswer(primary(), "show synchronous_commit", "on");
    set(primary(), "synchronous_commit", "remote_apply");
    set(emptied, NAMES, "");

    assertThat(waiting.revert("orders", ANN))
        .contains(
            "orders-eu: reset synchronous_standby_names.",
            "orders-eu keeps synchronous_commit = 'remote_apply', which was set outside Failover Dashboard.",
            "orders-us: reset synchronous_commit.");
    awaitAnswer(primary(), "show " + NAMES, "");
    assertThat(ask(primary(), "show synchronous_commit")).isEqualTo("remote_apply");
    awaitAnswer(emptied, "show synchronous_commit", "off");
  }

  private JdbcSynchronousReplicationService waiting() throws SQLException {
    execute(primary(), "create database control");
    PGSimpleDataSource control = new PGSimpleDataSource();
    control.setUrl(primary().server().jdbcUrl("control"));
    control.setUser(primary().server().settings().superuser());
    control.setPassword(primary().server().settings().password());
    Flyway.configure().dataSource(control).load().migrate();
    SqlClient.on(control)
        .execute(
            "insert into cluster (id, name, policy) values ('%s', 'orders', '{}')"
                .formatted(cluster.id().value()));
    JdbcSynchronousReplicationService waiting = new JdbcSynchronousReplicationService();
    waiting.control = control;
    waiting.time = time;
    waiting.idGenerator = new UuidV7(time, new SecureRandom());
    waiting.happened = fake(Event.class, (_, _, _) -> null);
    waiting.inventory =
        fake(
            Inventory.class,
            (_, method, _) ->
                switch (method.getName()) {
                  case "cluster" -> Optional.of(cluster);
                  case "credentials" -> lab.observer();
                  default -> ServerTls.WHERE_OFFERED;
                });
    waiting.editor =
        fake(
            InventoryEditor.class,
            (_, _, given) -> {
              cluster = cluster.with(((ReplacePolicy) given[0]).form().or(Policy.FASTEST));
              return List.of();
            });
    return waiting;
  }

  private Cluster cluster(String... regions) {
    List<Node> nodes = Stream.of(regions).map(each -> node(lab.node("orders-" + each))).toList();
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
  private static <T> T fake(Class<?> type, InvocationHandler answers) {
    return (T) Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, answers);
  }

  private void set(LabNode node, String setting, String value) throws SQLException {
    execute(node, "alter system set " + setting + " = '" + value.replace("'", "''") + "'");
    execute(node, "select pg_reload_conf()");
    awaitAnswer(node, "show " + setting, value);
  }

  private String managedList(LabNode node) {
    return ManagedStandbyNames.of(
        cluster.nodes().stream()
            .map(Node::name)
            .filter(name -> !name.equals(node.name()))
            .toList());
  }
}
