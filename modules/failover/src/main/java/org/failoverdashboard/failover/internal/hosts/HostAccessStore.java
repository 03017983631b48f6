package org.failoverdashboard.failover.internal.hosts;

import jakarta.inject.Inject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.api.HostAccess;
import org.failoverdashboard.failover.api.HostAccessService;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Stores the SSH key and the host access of nodes. Commands use a cached copy, so they never wait
 * for the control database.
 */
@SingletonBean
public final class HostAccessStore implements HostAccessService {
  private static final UUID SSH_KEY_ID = new UUID(0, 1);
  private static final String VERSION_SQL =
      "select concat_ws(' ', count(*), sum(extract(epoch from updated_at)), (select sha256(sealed_key) from ssh_key)) from host_access";
  private static final String SAVE_SQL =
      """
      insert into host_access (node_id, ssh_user, ssh_port, host_keys) values (?, ?, ?, ?)
      on conflict (node_id) do update
        set ssh_user = excluded.ssh_user, ssh_port = excluded.ssh_port,
            host_keys = excluded.host_keys, updated_at = excluded.updated_at
      """;

  private final DataSource dataSource;
  private final SecretCipher cipher;
  private final AuditedDatabase audited;
  private final EventEmitter emitter;
  private final Time time;
  private String cachedVersion = "";
  private volatile Map<NodeId, HostAccess> cachedAccess = Map.of();
  private volatile byte @Nullable [] encryptedKey;

  @Inject
  public HostAccessStore(
      DataSource dataSource,
      SecretCipher cipher,
      AuditedDatabase audited,
      EventEmitter emitter,
      Time time) {
    this.dataSource = dataSource;
    this.cipher = cipher;
    this.audited = audited;
    this.emitter = emitter;
    this.time = time;
  }

  /** Reads the changes of all instances. */
  public synchronized void refresh() throws SQLException {
    try (Connection connection = dataSource.getConnection()) {
      String currentVersion = Sql.one(connection, VERSION_SQL, row -> row.getString(1));
      if (currentVersion.equals(cachedVersion)) {
        return;
      }
      Map<NodeId, HostAccess> accessByNode = new HashMap<>();
      Sql.each(
          connection,
          "select node_id, ssh_user, ssh_port, host_keys from host_access",
          row ->
              accessByNode.put(
                  new NodeId(row.getObject(1, UUID.class)),
                  new HostAccess(
                      row.getString(2), row.getInt(3), row.getString(4).lines().toList())));
      encryptedKey =
          Sql.first(connection, "select sealed_key from ssh_key", row -> row.getBytes(1));
      cachedAccess = Map.copyOf(accessByNode);
      cachedVersion = currentVersion;
    }
  }

  @Override
  public Optional<HostAccess> find(Node node) {
    return Optional.ofNullable(cachedAccess.get(node.id()));
  }

  @Override
  public void update(Cluster cluster, Node node, @Nullable HostAccess access, Actor actor) {
    DomainEvent event =
        emitter.event(
            cluster.name(),
            "node.host_access_changed",
            actor,
            "host access to "
                + node.name()
                + (access == null
                    ? " was removed"
                    : " was set to user " + access.user() + " on port " + access.port()),
            Map.of("node", node.name()));
    try {
      refresh();
      List<DomainEvent> events =
          Objects.equals(find(node).orElse(null), access) ? List.of() : List.of(event);
      UUID nodeId = node.id().value();
      audited.commit(connection -> saveAccess(connection, nodeId, access), _ -> events);
      refresh();
    } catch (SQLException failure) {
      throw SqlErrors.translate(failure);
    }
  }

  private static int saveAccess(Connection connection, UUID node, @Nullable HostAccess access)
      throws SQLException {
    if (access == null) {
      return Sql.update(connection, "delete from host_access where node_id = ?", node);
    }
    String hostKeys = String.join("\n", access.hostKeys());
    return Sql.update(connection, SAVE_SQL, node, access.user(), access.port(), hostKeys);
  }

  String privateKey() {
    byte[] ciphertext = encryptedKey;
    if (ciphertext == null) {
      throw new MissingSecretException("no SSH key is stored");
    }
    return cipher.decrypt(SSH_KEY_ID, ciphertext);
  }

  @Override
  public String publicKey() throws InterruptedException {
    if (storedPublicKeys().isEmpty()) {
      createKey();
    }
    return storedPublicKeys().getFirst();
  }

  private List<String> storedPublicKeys() {
    return audited.list("select public_key from ssh_key", row -> row.getString(1));
  }

  private void createKey() throws InterruptedException {
    try (PrivateDirectory directory = PrivateDirectory.create()) {
      Path keyFile = directory.path().resolve("key");
      CommandRunner.Result result =
          CommandRunner.run(
              List.of(
                  "ssh-keygen",
                  "-q",
                  "-t",
                  "ed25519",
                  "-N",
                  "",
                  "-C",
                  "failover-dashboard",
                  "-f",
                  keyFile.toString()),
              Duration.ofSeconds(20),
              () -> true,
              time);
      if (!result.succeeded()) {
        throw new InventoryConflictException(
            "",
            "Cannot create the SSH key: ssh-keygen "
                + result.summary()
                + ". Install the OpenSSH client on every Failover Dashboard host.");
      }
      String publicKey = Files.readString(keyFile.resolveSibling("key.pub")).strip();
      byte[] ciphertext = cipher.encrypt(SSH_KEY_ID, Files.readString(keyFile));
      audited.update(
          "insert into ssh_key values (?, ?, ?) on conflict do nothing",
          SSH_KEY_ID,
          publicKey,
          ciphertext);
    } catch (IOException failure) {
      throw new UncheckedIOException(
          "Cannot create the SSH key in the temporary directory", failure);
    }
  }
}
