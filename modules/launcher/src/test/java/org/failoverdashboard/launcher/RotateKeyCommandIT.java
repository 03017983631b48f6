package org.failoverdashboard.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.regions.api.secrets.SecretTools;
import org.failoverdashboard.regions.api.secrets.SecretTools.KeyRotationResult;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests complete and interrupted key rotation with every kind of stored secret. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RotateKeyCommandIT {
  private static final Time TIME = new SystemTime();
  private static final String OLD = key("the old key has thirty-two bytes");
  private static final String NEW = key("the new key has thirty-two bytes");
  private static final UUID CLUSTER = new UUID(0, 1);
  private static final UUID NODE = new UUID(0, 2);
  private static final UUID FAILOVER = new UUID(0, 3);
  private static final UUID PAIR = new UUID(0, 4);
  private static final UUID SESSION = new UUID(0, 5);
  private static final UUID CHANNEL = new UUID(0, 6);
  private static final UUID SSH_KEY = new UUID(0, 7);

  /** What is encrypted is kept as bytes; these are bytes and not encrypted. */
  private static final List<String> HASHES =
      List.of("api_key.key_hash", "api_key.previous_hash", "event.hash");

  private static final Map<String, UUID> STORED =
      Map.of(
          "select password_encrypted from node",
          NODE,
          "select client_secrets from cluster",
          CLUSTER,
          "select patroni_password from cluster",
          CLUSTER,
          "select upstream from failover_step",
          NODE,
          "select upstream from node_upstream",
          NODE,
          "select sealed_rows from lost_transaction_report",
          FAILOVER,
          "select sealed_pair from signing_key",
          PAIR,
          "select sealed_id_token from provider_session",
          SESSION,
          "select sealed_target from alert_channel",
          CHANNEL,
          "select sealed_key from ssh_key",
          SSH_KEY);

  private static final List<String> ALL =
      List.of(
          "of the SSH key",
          "of the channel",
          "of the lost rows",
          "of the node",
          "of the pair",
          "of the patroni",
          "of the poolers",
          "of the provider",
          "of the standby",
          "of the upstream");

  private Path directory;
  private PostgresServer server;
  private PGSimpleDataSource control;

  private static String key(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  @BeforeAll
  void start() throws Exception {
    directory = TempDirectories.passable("failover-rotate");
    ControlPostgres started = new ControlPostgres(directory);
    server = started.server();
    control = started.dataSource();
  }

  @AfterAll
  void stop() throws Exception {
    server.stop(StopMode.IMMEDIATE);
    BinaryCache.deleteTree(directory);
  }

  @BeforeEach
  void everythingUnderTheOldKey() throws SQLException {
    SecretCipher old = SecretTools.cipher(OLD, null);
    execute(
        "truncate cluster, node, region, failover, failover_step, signing_key,"
            + " person_session, alert_channel, ssh_key cascade");
    execute("insert into region values ('eu', 'Europe', 50, 8, 'eu', 0)");
    insert(
        "insert into cluster (id, name, policy, patroni_password) values ('"
            + CLUSTER
            + "', 'orders', '{}', ?)",
        old.encrypt(CLUSTER, "of the patroni"));
    insert("update cluster set client_secrets = ?", old.encrypt(CLUSTER, "of the poolers"));
    insert(
        """
        insert into node (id, cluster_id, name, region_code, host, port, promotion, db_user, db_name,
                          password_encrypted)
        values ('%s', '%s', 'orders-eu', 'eu', '192.0.2.1', 5432, 'ALLOWED', 'u', 'postgres', ?)\
        """
            .formatted(NODE, CLUSTER),
        old.encrypt(NODE, "of the node"));
    execute(
        """
        insert into failover (id, incident_id, cluster_id, term, state, rule, reason, old_primary,
                              old_position, old_timeline, synchronous_standby_names)
        values ('%1$s', '%1$s', '%2$s', 1, 'RUNNING', 'dead', 'It died', '%3$s', '0/1', 1, '')\
        """
            .formatted(FAILOVER, CLUSTER, NODE));
    insert(
        """
        insert into failover_step (failover_id, step, node_id, observer, token, upstream)
        values ('%s', 'CUT', '%s', 'here', 1, ?)\
        """
            .formatted(FAILOVER, NODE),
        old.encrypt(NODE, "of the upstream"));
    insert(
        "insert into node_upstream (node_id, upstream) values ('" + NODE + "', ?)",
        old.encrypt(NODE, "of the standby"));
    insert(
        "insert into signing_key (id, sealed_pair, signs_from) values ('" + PAIR + "', ?, now())",
        old.encrypt(PAIR, "of the pair"));
    execute(
        "insert into person_session (id, person, stamp, ends_at) values ('"
            + SESSION
            + "', 'ann', 0, 'infinity')");
    insert(
        "insert into provider_session (session, issuer, subject, sealed_id_token) values ('"
            + SESSION
            + "', 'https://id.example', 'ann', ?)",
        old.encrypt(SESSION, "of the provider"));
    insert(
        "insert into alert_channel (id, name, type, shown, created_at, sealed_target) values ('"
            + CHANNEL
            + "', 'chat', 'SLACK', '', now(), ?)",
        old.encrypt(CHANNEL, "of the channel"));
    insert(
        "insert into lost_transaction_report values ('%s', 'orders-eu', '%s', 1, '', ?)"
            .formatted(FAILOVER, CLUSTER),
        old.encrypt(FAILOVER, "of the lost rows"));
    insert(
        "insert into ssh_key values ('" + SSH_KEY + "', 'public', ?)",
        old.encrypt(SSH_KEY, "of the SSH key"));
  }

  /** Whoever adds a column of encrypted bytes has to add it to SecretKeyRotation, and here. */
  @Test
  void coversEveryEncryptedColumn() throws SQLException {
    List<String> columns = new ArrayList<>();
    try (Connection connection = control.getConnection();
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                """
                select table_name || '.' || column_name from information_schema.columns
                where table_schema = 'public' and data_type = 'bytea'\
                """)) {
      while (row.next()) {
        columns.add(row.getString(1));
      }
    }
    columns.removeIf(name -> HASHES.contains(name) || name.endsWith(".hash"));

    assertThat(columns)
        .containsExactlyInAnyOrder(
            "node.password_encrypted",
            "cluster.patroni_password",
            "cluster.client_secrets",
            "failover_step.upstream",
            "node_upstream.upstream",
            "ssh_key.sealed_key",
            "signing_key.sealed_pair",
            "lost_transaction_report.sealed_rows",
            "provider_session.sealed_id_token",
            "alert_channel.sealed_target");
  }

  @Test
  void reencryptsAllSecretsAndIsIdempotent() throws SQLException {
    assertThat(reseal().anew().values()).containsExactly(1, 1, 1, 1, 1, 1, 1, 1, 1, 1);
    assertThat(opened(NEW)).isEqualTo(ALL);
    assertThat(reseal().anew().values()).containsExactly(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    assertThatThrownBy(() -> opened(OLD)).isInstanceOf(MissingSecretException.class);
  }

  /** The connection is ended while half of the tables are done. */
  @Test
  void interruptedRotationRollsBackAndCanBeRepeated() throws Exception {
    try (Connection inTheWay = control.getConnection();
        Statement holding = inTheWay.createStatement();
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      inTheWay.setAutoCommit(false);
      holding.execute("select from signing_key for update");
      Future<KeyRotationResult> rotating = threads.submit(this::reseal);
      endWhoeverWaits();
      assertThatThrownBy(rotating::get).hasCauseInstanceOf(SQLException.class);
    }
    assertThat(opened(OLD)).isEqualTo(ALL);

    reseal();

    assertThat(opened(NEW)).isEqualTo(ALL);
  }

  @Test
  void undecryptableSecretAbortsRotation() throws SQLException {
    insert("update signing_key set sealed_pair = ?", new byte[] {1, 2, 3});

    assertThatThrownBy(this::reseal)
        .isInstanceOf(MissingSecretException.class)
        .hasMessageContaining("token signing keys")
        .hasMessageContaining(PAIR.toString())
        .hasMessageContaining("Nothing was changed");
    assertThat(openedUpstream(OLD)).isEqualTo("of the upstream");
  }

  @Test
  void listsUndecryptableSecretsByOwnerName() throws SQLException {
    insert("update node set password_encrypted = ?", new byte[] {1, 2, 3});
    insert("update node_upstream set upstream = ?", new byte[] {1, 2, 3});
    insert("update alert_channel set sealed_target = ?", new byte[] {1, 2, 3});

    assertThatThrownBy(this::reseal)
        .hasMessageContaining(
            "orders/orders-eu (node passwords), orders/orders-eu (standby connection strings), chat (notification channel addresses).");
  }

  @Test
  void skipsUndecryptableSecretsOnRequest() throws SQLException {
    insert("update signing_key set sealed_pair = ?", new byte[] {1, 2, 3});

    KeyRotationResult done = SecretTools.reencrypt(control, NEW, OLD, true);

    assertThat(done.anew().values()).containsExactly(1, 1, 1, 1, 1, 1, 0, 1, 1, 1);
    assertThat(done.left()).containsExactly(PAIR + " (token signing keys)");
    assertThat(openedUpstream(NEW)).isEqualTo("of the upstream");
    assertThat(read("select sealed_pair from signing_key")).containsExactly(1, 2, 3);
  }

  @Test
  void rejectsWrongKeyAtStartUnlessAPasswordIsUsable() throws SQLException {
    StartCommand.rejectWrongKey(control, SecretTools.cipher(NEW, OLD));
    SecretCipher another = SecretTools.cipher(NEW, null);
    assertThatThrownBy(() -> StartCommand.rejectWrongKey(control, another))
        .isInstanceOf(LauncherException.class)
        .hasMessageContainingAll("FAILOVER_SECRET_KEY", "--leave-unreadable on");

    execute("update node set password_encrypted = null, password_reference = 'env:PASSWORD'");
    StartCommand.rejectWrongKey(control, another);
    execute("delete from node");
    StartCommand.rejectWrongKey(control, another);
  }

  /** The program's own role, which owns nothing, is all that the command has. */
  @Test
  void runtimeRoleCanRotateKey() throws SQLException {
    execute("drop role if exists daily");
    execute("create role daily login password 'secret'");
    execute("select grant_daily_work('daily')");
    control.setUser("daily");
    try {
      assertThat(reseal().anew().values()).containsExactly(1, 1, 1, 1, 1, 1, 1, 1, 1, 1);
    } finally {
      control.setUser(server.settings().superuser());
      execute("drop owned by daily");
      execute("drop role daily");
    }
  }

  /** A failover writes its steps: it is not kept waiting behind somebody else's lock. */
  @Test
  void lockTimeoutChangesNothing() throws SQLException {
    try (Connection inTheWay = control.getConnection();
        Statement holding = inTheWay.createStatement()) {
      inTheWay.setAutoCommit(false);
      holding.execute("lock table signing_key in row exclusive mode");
      assertThatThrownBy(() -> command(keys(NEW, OLD)))
          .isInstanceOf(LauncherException.class)
          .hasMessageContaining("nothing was changed. Run it again")
          .hasMessageContaining("lock timeout");
    }
    assertThat(opened(OLD)).isEqualTo(ALL);
  }

  @Test
  void readsKeysFromEnvironment() throws SQLException {
    command(keys(NEW, OLD));

    assertThat(opened(NEW)).isEqualTo(ALL);
  }

  @Test
  void wrongPreviousKeyChangesNothing() throws SQLException {
    assertThatThrownBy(() -> command(keys(NEW, key("another one has thirty-two bytes"))))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("FAILOVER_SECRET_KEY_PREVIOUS")
        .hasMessageContaining("Nothing was changed");
    assertThatThrownBy(() -> command(keys(NEW, "short")))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("FAILOVER_SECRET_KEY_PREVIOUS is not 32 bytes in Base64");
    assertThatThrownBy(() -> command(keys(NEW, NEW)))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("the same key");
    assertThatThrownBy(() -> command(keys(NEW, "")))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("the old key in FAILOVER_SECRET_KEY_PREVIOUS");
    assertThat(opened(OLD)).isEqualTo(ALL);
  }

  /** As {@code ./failover start} keeps them; the first attempt ended before anything was stored. */
  @Test
  void generatesAndStoresKeyInDataDirectory() throws Exception {
    Path home = Files.createTempDirectory(directory, "home");
    String before = InstallationSecrets.in(home).secretKey();
    SecretTools.reencrypt(control, before, OLD, false);
    String begun = InstallationSecrets.withNewKey(home).secretKey();

    command(database(), "--data", home.toString());

    InstallationSecrets kept = InstallationSecrets.in(home);
    assertThat(kept.secretKey()).isEqualTo(begun).isNotEqualTo(before);
    assertThat(kept.previousKey()).isEqualTo(before);
    assertThat(kept.replacedAt()).isNotNull();
    assertThat(opened(begun)).isEqualTo(ALL);
  }

  @Test
  void rejectsUninitializedDataDirectory() {
    Path nowhere = directory.resolve("nowhere");

    assertThatThrownBy(() -> command(database(), "--data", nowhere.toString()))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("There is no secrets.properties in " + nowhere);
    assertThat(nowhere).doesNotExist();
  }

  private KeyRotationResult reseal() throws SQLException {
    return SecretTools.reencrypt(control, NEW, OLD, false);
  }

  private String openedUpstream(String key) throws SQLException {
    return SecretTools.cipher(key, null).decrypt(NODE, read("select upstream from failover_step"));
  }

  private Map<String, String> database() {
    return Map.of(
        "FAILOVER_DB_HOST",
        "127.0.0.1",
        "FAILOVER_DB_PORT",
        Integer.toString(server.port()),
        "FAILOVER_DB_NAME",
        "postgres",
        "FAILOVER_DB_USER",
        server.settings().superuser(),
        "FAILOVER_DB_PASSWORD",
        server.settings().password());
  }

  private Map<String, String> keys(String key, String previous) {
    Map<String, String> variables = new HashMap<>(database());
    variables.put("FAILOVER_SECRET_KEY", key);
    variables.put("FAILOVER_SECRET_KEY_PREVIOUS", previous);
    return variables;
  }

  private static void command(Map<String, String> variables, String... arguments) {
    CommandContext here = TestEnvironment.here();
    TestEnvironment.run(
        RotateKeyCommand.class,
        List.of(arguments),
        new CommandContext(here.repository(), variables, here.time(), here.console()));
  }

  @Test
  void anInstanceWithBothKeysReadsBeforeAndAfter() throws SQLException {
    SecretCipher both = SecretTools.cipher(NEW, OLD);
    String password = "select password_encrypted from node";

    assertThat(both.decrypt(NODE, read(password))).isEqualTo("of the node");
    reseal();
    assertThat(both.decrypt(NODE, read(password))).isEqualTo("of the node");
  }

  @Test
  void resumedRotationReusesNewKey() throws Exception {
    Path home = Files.createTempDirectory(directory, "home");
    String before = InstallationSecrets.in(home).secretKey();

    InstallationSecrets begun = InstallationSecrets.withNewKey(home);

    assertThat(begun.previousKey()).isEqualTo(before);
    assertThat(begun.secretKey()).isNotEqualTo(before);
    assertThat(InstallationSecrets.withNewKey(home)).isEqualTo(begun);
    InstallationSecrets.keyReplaced(home, TIME.now());
    assertThat(InstallationSecrets.in(home).secretKey()).isEqualTo(begun.secretKey());
    assertThat(InstallationSecrets.withNewKey(home).previousKey()).isEqualTo(begun.secretKey());
    assertThat(
            PosixFilePermissions.toString(
                Files.getPosixFilePermissions(home.resolve("secrets.properties"))))
        .isEqualTo("rw-------");
  }

  private void endWhoeverWaits() throws SQLException {
    String end =
        """
        select pg_terminate_backend(pid) from pg_stat_activity
        where wait_event_type = 'Lock' and query like 'update signing_key%'\
        """;
    boolean ended = false;
    while (!ended) {
      ended = !SqlClient.on(control).texts(end).isEmpty();
    }
  }

  private List<String> opened(String key) throws SQLException {
    SecretCipher secretCipher = SecretTools.cipher(key, null);
    List<String> all = new ArrayList<>();
    for (Map.Entry<String, UUID> one : STORED.entrySet()) {
      all.add(secretCipher.decrypt(one.getValue(), read(one.getKey())));
    }
    return all.stream().sorted().toList();
  }

  private byte[] read(String sql) throws SQLException {
    try (Connection connection = control.getConnection();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      assertThat(row.next()).isTrue();
      return row.getBytes(1);
    }
  }

  private void insert(String sql, byte[] sealed) throws SQLException {
    try (Connection connection = control.getConnection();
        PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setBytes(1, sealed);
      statement.execute();
    }
  }

  private void execute(String sql) {
    SqlClient.on(control).execute(sql);
  }
}
