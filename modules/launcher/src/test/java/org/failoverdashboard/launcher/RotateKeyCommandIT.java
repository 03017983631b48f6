package org.failoverdashboard.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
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
import org.failoverdashboard.common.postgres.Sql;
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
import org.failoverdashboard.regions.standalone.SecretTools;
import org.failoverdashboard.regions.standalone.SecretTools.KeyRotationResult;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests complete and interrupted key rotation with every kind of stored secret. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("storage")
class RotateKeyCommandIT {
  private static final Time TIME = new SystemTime();
  private static final String OLD_KEY = encodeKey("the old key has thirty-two bytes");
  private static final String NEW_KEY = encodeKey("the new key has thirty-two bytes");
  private static final UUID CLUSTER = new UUID(0, 1);
  private static final UUID NODE_ID = new UUID(0, 2);
  private static final UUID FAILOVER_ID = new UUID(0, 3);
  private static final UUID KEY_PAIR_ID = new UUID(0, 4);
  private static final UUID SESSION_ID = new UUID(0, 5);
  private static final UUID CHANNEL_ID = new UUID(0, 6);
  private static final UUID SSH_KEY_ID = new UUID(0, 7);

  /** What is encrypted is kept as bytes; these are bytes and not encrypted. */
  private static final List<String> HASH_COLUMNS =
      List.of("api_key.key_hash", "api_key.previous_hash", "event.hash");

  private static final Map<String, UUID> SECRET_QUERIES =
      Map.of(
          "select password_encrypted from node",
          NODE_ID,
          "select client_secrets from cluster",
          CLUSTER,
          "select patroni_password from cluster",
          CLUSTER,
          "select upstream from failover_step",
          NODE_ID,
          "select upstream from node_upstream",
          NODE_ID,
          "select sealed_rows from lost_transaction_report",
          FAILOVER_ID,
          "select sealed_pair from signing_key",
          KEY_PAIR_ID,
          "select sealed_id_token from provider_session",
          SESSION_ID,
          "select sealed_target from alert_channel",
          CHANNEL_ID,
          "select sealed_key from ssh_key",
          SSH_KEY_ID);

  private static final List<String> ALL_PLAINTEXTS =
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
  private PGSimpleDataSource controlDatabase;

  private static String encodeKey(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  @BeforeAll
  void start() throws Exception {
    directory = TempDirectories.passable("failover-rotate");
    ControlPostgres postgres = new ControlPostgres(directory);
    server = postgres.server();
    controlDatabase = postgres.dataSource();
  }

  @AfterAll
  void stop() throws Exception {
    server.stop(StopMode.IMMEDIATE);
    BinaryCache.deleteTree(directory);
  }

  @BeforeEach
  void storeSecretsWithOldKey() throws SQLException {
    SecretCipher oldCipher = SecretTools.cipher(OLD_KEY, null);
    execute(
        "truncate cluster, node, region, failover, failover_step, signing_key,"
            + " person_session, alert_channel, ssh_key cascade");
    execute("insert into region values ('eu', 'Europe', 50, 8, 'eu', 0)");
    insert(
        "insert into cluster (id, name, policy, patroni_password) values ('"
            + CLUSTER
            + "', 'orders', '{}', ?)",
        oldCipher.encrypt(CLUSTER, "of the patroni"));
    insert("update cluster set client_secrets = ?", oldCipher.encrypt(CLUSTER, "of the poolers"));
    insert(
        """
        insert into node (id, cluster_id, name, region_code, host, port, promotion, db_user, db_name,
                          password_encrypted)
        values ('%s', '%s', 'orders-eu', 'eu', '192.0.2.1', 5432, 'ALLOWED', 'u', 'postgres', ?)\
        """
            .formatted(NODE_ID, CLUSTER),
        oldCipher.encrypt(NODE_ID, "of the node"));
    execute(
        """
        insert into failover (id, incident_id, cluster_id, term, state, rule, reason, old_primary,
                              old_position, old_timeline, synchronous_standby_names)
        values ('%1$s', '%1$s', '%2$s', 1, 'RUNNING', 'dead', 'It died', '%3$s', '0/1', 1, '')\
        """
            .formatted(FAILOVER_ID, CLUSTER, NODE_ID));
    insert(
        """
        insert into failover_step (failover_id, step, node_id, observer, token, upstream)
        values ('%s', 'CUT', '%s', 'here', 1, ?)\
        """
            .formatted(FAILOVER_ID, NODE_ID),
        oldCipher.encrypt(NODE_ID, "of the upstream"));
    insert(
        "insert into node_upstream (node_id, upstream) values ('" + NODE_ID + "', ?)",
        oldCipher.encrypt(NODE_ID, "of the standby"));
    insert(
        "insert into signing_key (id, sealed_pair, signs_from) values ('"
            + KEY_PAIR_ID
            + "', ?, now())",
        oldCipher.encrypt(KEY_PAIR_ID, "of the pair"));
    execute(
        "insert into person_session (id, person, stamp, ends_at) values ('"
            + SESSION_ID
            + "', 'ann', 0, 'infinity')");
    insert(
        "insert into provider_session (session, issuer, subject, sealed_id_token) values ('"
            + SESSION_ID
            + "', 'https://id.example', 'ann', ?)",
        oldCipher.encrypt(SESSION_ID, "of the provider"));
    insert(
        "insert into alert_channel (id, name, type, shown, created_at, sealed_target) values ('"
            + CHANNEL_ID
            + "', 'chat', 'SLACK', '', now(), ?)",
        oldCipher.encrypt(CHANNEL_ID, "of the channel"));
    insert(
        "insert into lost_transaction_report values ('%s', 'orders-eu', '%s', 1, '', ?)"
            .formatted(FAILOVER_ID, CLUSTER),
        oldCipher.encrypt(FAILOVER_ID, "of the lost rows"));
    insert(
        "insert into ssh_key values ('" + SSH_KEY_ID + "', 'public', ?)",
        oldCipher.encrypt(SSH_KEY_ID, "of the SSH key"));
  }

  /** A new encrypted column must be added to SecretKeyRotation and to this test. */
  @Test
  void rotationCoversEveryEncryptedColumn() throws SQLException {
    String sql =
        "select table_name || '.' || column_name from information_schema.columns where table_schema = 'public' and data_type = 'bytea'";
    List<String> columns = Sql.list(controlDatabase, sql, row -> row.getString(1));
    columns.removeIf(name -> HASH_COLUMNS.contains(name) || name.endsWith(".hash"));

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
    assertThat(reencrypt().anew().values()).containsExactly(1, 1, 1, 1, 1, 1, 1, 1, 1, 1);
    assertThat(decryptAll(NEW_KEY)).isEqualTo(ALL_PLAINTEXTS);
    assertThat(reencrypt().anew().values()).containsExactly(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    assertThatThrownBy(() -> decryptAll(OLD_KEY)).isInstanceOf(MissingSecretException.class);
  }

  /** The connection is ended while half of the tables are done. */
  @Test
  void interruptedRotationRollsBackAndCanBeRepeated() throws Exception {
    try (Connection blockingConnection = controlDatabase.getConnection();
        Statement lockStatement = blockingConnection.createStatement();
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      blockingConnection.setAutoCommit(false);
      lockStatement.execute("select from signing_key for update");
      Future<KeyRotationResult> rotation = threads.submit(this::reencrypt);
      terminateWaitingBackend();
      assertThatThrownBy(rotation::get).hasCauseInstanceOf(SQLException.class);
    }
    assertThat(decryptAll(OLD_KEY)).isEqualTo(ALL_PLAINTEXTS);

    reencrypt();

    assertThat(decryptAll(NEW_KEY)).isEqualTo(ALL_PLAINTEXTS);
  }

  @Test
  void undecryptableSecretAbortsRotation() throws SQLException {
    insert("update signing_key set sealed_pair = ?", new byte[] {1, 2, 3});

    assertThatThrownBy(this::reencrypt)
        .isInstanceOf(MissingSecretException.class)
        .hasMessageContaining("token signing keys")
        .hasMessageContaining(KEY_PAIR_ID.toString())
        .hasMessageContaining("Nothing was changed");
    assertThat(decryptUpstream(OLD_KEY)).isEqualTo("of the upstream");
  }

  @Test
  void listsUndecryptableSecretsByOwnerName() throws SQLException {
    insert("update node set password_encrypted = ?", new byte[] {1, 2, 3});
    insert("update node_upstream set upstream = ?", new byte[] {1, 2, 3});
    insert("update alert_channel set sealed_target = ?", new byte[] {1, 2, 3});

    assertThatThrownBy(this::reencrypt)
        .hasMessageContaining(
            "orders/orders-eu (node passwords), orders/orders-eu (standby connection strings), chat (notification channel addresses).");
  }

  @Test
  void skipsUndecryptableSecretsOnRequest() throws SQLException {
    insert("update signing_key set sealed_pair = ?", new byte[] {1, 2, 3});

    KeyRotationResult result = SecretTools.reencrypt(controlDatabase, NEW_KEY, OLD_KEY, true);

    assertThat(result.anew().values()).containsExactly(1, 1, 1, 1, 1, 1, 0, 1, 1, 1);
    assertThat(result.left()).containsExactly(KEY_PAIR_ID + " (token signing keys)");
    assertThat(decryptUpstream(NEW_KEY)).isEqualTo("of the upstream");
    assertThat(queryBytes("select sealed_pair from signing_key")).containsExactly(1, 2, 3);
  }

  @Test
  void startRejectsKeyThatDecryptsNoPassword() throws SQLException {
    StartCommand.rejectWrongKey(controlDatabase, SecretTools.cipher(NEW_KEY, OLD_KEY));
    SecretCipher wrongCipher = SecretTools.cipher(NEW_KEY, null);
    assertThatThrownBy(() -> StartCommand.rejectWrongKey(controlDatabase, wrongCipher))
        .isInstanceOf(LauncherException.class)
        .hasMessageContainingAll("FAILOVER_SECRET_KEY", "--leave-unreadable on");

    execute("update node set password_encrypted = null, password_reference = 'env:PASSWORD'");
    StartCommand.rejectWrongKey(controlDatabase, wrongCipher);
    execute("delete from node");
    StartCommand.rejectWrongKey(controlDatabase, wrongCipher);
  }

  /** The program's own role, which owns nothing, is all that the command has. */
  @Test
  void runtimeRoleCanRotateKey() throws SQLException {
    execute("drop role if exists daily");
    execute("create role daily login password 'secret'");
    execute("select grant_daily_work('daily')");
    controlDatabase.setUser("daily");
    try {
      assertThat(reencrypt().anew().values()).containsExactly(1, 1, 1, 1, 1, 1, 1, 1, 1, 1);
    } finally {
      controlDatabase.setUser(server.settings().superuser());
      execute("drop owned by daily");
      execute("drop role daily");
    }
  }

  /**
   * A failover must be able to record its steps, so the rotation must not block it while waiting
   * for a lock.
   */
  @Test
  void lockTimeoutLeavesSecretsUnchanged() throws SQLException {
    try (Connection blockingConnection = controlDatabase.getConnection();
        Statement lockStatement = blockingConnection.createStatement()) {
      blockingConnection.setAutoCommit(false);
      lockStatement.execute("lock table signing_key in row exclusive mode");
      assertThatThrownBy(() -> runCommand(keyVariables(NEW_KEY, OLD_KEY)))
          .isInstanceOf(LauncherException.class)
          .hasMessageContaining("nothing was changed. Run it again")
          .hasMessageContaining("lock timeout");
    }
    assertThat(decryptAll(OLD_KEY)).isEqualTo(ALL_PLAINTEXTS);
  }

  @Test
  void readsKeysFromEnvironment() throws SQLException {
    runCommand(keyVariables(NEW_KEY, OLD_KEY));

    assertThat(decryptAll(NEW_KEY)).isEqualTo(ALL_PLAINTEXTS);
  }

  @Test
  void wrongPreviousKeyLeavesSecretsUnchanged() throws SQLException {
    assertThatThrownBy(
            () -> runCommand(keyVariables(NEW_KEY, encodeKey("another one has thirty-two bytes"))))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("FAILOVER_SECRET_KEY_PREVIOUS")
        .hasMessageContaining("Nothing was changed");
    assertThatThrownBy(() -> runCommand(keyVariables(NEW_KEY, "short")))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("FAILOVER_SECRET_KEY_PREVIOUS is not 32 bytes in Base64");
    assertThatThrownBy(() -> runCommand(keyVariables(NEW_KEY, NEW_KEY)))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("the same key");
    assertThatThrownBy(() -> runCommand(keyVariables(NEW_KEY, "")))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("the old key in FAILOVER_SECRET_KEY_PREVIOUS");
    assertThat(decryptAll(OLD_KEY)).isEqualTo(ALL_PLAINTEXTS);
  }

  /** As {@code ./failover start} keeps them; the first attempt ended before anything was stored. */
  @Test
  void generatesAndStoresKeyInDataDirectory() throws Exception {
    Path home = Files.createTempDirectory(directory, "home");
    String before = InstallationSecrets.in(home).secretKey();
    SecretTools.reencrypt(controlDatabase, before, OLD_KEY, false);
    String newKey = InstallationSecrets.withNewKey(home).secretKey();

    runCommand(databaseVariables(), "--data", home.toString());

    InstallationSecrets storedSecrets = InstallationSecrets.in(home);
    assertThat(storedSecrets.secretKey()).isEqualTo(newKey).isNotEqualTo(before);
    assertThat(storedSecrets.previousKey()).isEqualTo(before);
    assertThat(storedSecrets.replacedAt()).isNotNull();
    assertThat(decryptAll(newKey)).isEqualTo(ALL_PLAINTEXTS);
  }

  @Test
  void rejectsUninitializedDataDirectory() {
    Path missingDirectory = directory.resolve("nowhere");

    assertThatThrownBy(() -> runCommand(databaseVariables(), "--data", missingDirectory.toString()))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("There is no secrets.properties in " + missingDirectory);
    assertThat(missingDirectory).doesNotExist();
  }

  private KeyRotationResult reencrypt() throws SQLException {
    return SecretTools.reencrypt(controlDatabase, NEW_KEY, OLD_KEY, false);
  }

  private String decryptUpstream(String key) throws SQLException {
    return SecretTools.cipher(key, null)
        .decrypt(NODE_ID, queryBytes("select upstream from failover_step"));
  }

  private Map<String, String> databaseVariables() {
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

  private Map<String, String> keyVariables(String key, String previous) {
    Map<String, String> variables = new HashMap<>(databaseVariables());
    variables.put("FAILOVER_SECRET_KEY", key);
    variables.put("FAILOVER_SECRET_KEY_PREVIOUS", previous);
    return variables;
  }

  private static void runCommand(Map<String, String> variables, String... arguments) {
    CommandContext context = TestEnvironment.defaultContext();
    TestEnvironment.run(
        RotateKeyCommand.class,
        List.of(arguments),
        new CommandContext(context.repository(), variables, context.time(), context.console()));
  }

  @Test
  void instanceWithBothKeysDecryptsBeforeAndAfterRotation() throws SQLException {
    SecretCipher dualKeyCipher = SecretTools.cipher(NEW_KEY, OLD_KEY);
    String password = "select password_encrypted from node";

    assertThat(dualKeyCipher.decrypt(NODE_ID, queryBytes(password))).isEqualTo("of the node");
    reencrypt();
    assertThat(dualKeyCipher.decrypt(NODE_ID, queryBytes(password))).isEqualTo("of the node");
  }

  @Test
  void resumedRotationReusesNewKey() throws Exception {
    Path home = Files.createTempDirectory(directory, "home");
    String before = InstallationSecrets.in(home).secretKey();

    InstallationSecrets pendingSecrets = InstallationSecrets.withNewKey(home);

    assertThat(pendingSecrets.previousKey()).isEqualTo(before);
    assertThat(pendingSecrets.secretKey()).isNotEqualTo(before);
    assertThat(InstallationSecrets.withNewKey(home)).isEqualTo(pendingSecrets);
    InstallationSecrets.keyReplaced(home, TIME.now());
    assertThat(InstallationSecrets.in(home).secretKey()).isEqualTo(pendingSecrets.secretKey());
    assertThat(InstallationSecrets.withNewKey(home).previousKey())
        .isEqualTo(pendingSecrets.secretKey());
    assertThat(
            PosixFilePermissions.toString(
                Files.getPosixFilePermissions(home.resolve("secrets.properties"))))
        .isEqualTo("rw-------");
  }

  private void terminateWaitingBackend() throws SQLException {
    String end =
        """
        select pg_terminate_backend(pid) from pg_stat_activity
        where wait_event_type = 'Lock' and query like 'update signing_key%'\
        """;
    boolean terminated = false;
    while (!terminated) {
      terminated = !SqlClient.on(controlDatabase).texts(end).isEmpty();
    }
  }

  private List<String> decryptAll(String key) throws SQLException {
    SecretCipher secretCipher = SecretTools.cipher(key, null);
    List<String> plaintexts = new ArrayList<>();
    for (Map.Entry<String, UUID> entry : SECRET_QUERIES.entrySet()) {
      plaintexts.add(secretCipher.decrypt(entry.getValue(), queryBytes(entry.getKey())));
    }
    return plaintexts.stream().sorted().toList();
  }

  private byte[] queryBytes(String sql) throws SQLException {
    return Sql.one(controlDatabase, sql, row -> row.getBytes(1));
  }

  private void insert(String sql, byte[] ciphertext) throws SQLException {
    Sql.update(controlDatabase, sql, (Object) ciphertext);
  }

  private void execute(String sql) {
    SqlClient.on(controlDatabase).execute(sql);
  }
}
