package org.failoverdashboard.regions.internal.secrets;

import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.regions.standalone.SecretTools.KeyRotationResult;

/**
 * Re-encrypts all stored secrets with a new key.
 *
 * <p>Invariant: the change is atomic for readers, and writers are blocked while it runs. Lock waits
 * are short, because a running failover must be able to write.
 */
public final class SecretKeyRotation {
  static final String PREVIOUS_KEY_SETTING = "FAILOVER_SECRET_KEY_PREVIOUS";

  /**
   * A column that {@link RotatingSecretCipher} encrypts.
   *
   * @param what a readable description
   * @param context the id column that the secret is bound to
   * @param owner an SQL expression for the owner's display name
   */
  private record EncryptedColumn(
      String what, String table, String context, String column, String owner) {}

  /** Qualifies a node name with its cluster, or falls back to the id of a deleted node. */
  private static final String NODE_NAME_TEMPLATE =
      """
      coalesce((select cluster.name || '/' || named.name
                from node named join cluster on cluster.id = named.cluster_id
                where named.id = %1$s), %1$s::text)\
      """;

  private static final String NODE_NAME_SQL = NODE_NAME_TEMPLATE.formatted("node_id");

  /** The maximum number of secrets listed in an error. A wrong key affects all of them. */
  private static final int MAX_LISTED = 5;

  private static final List<EncryptedColumn> ENCRYPTED_COLUMNS =
      List.of(
          new EncryptedColumn(
              "node passwords",
              "node",
              "id",
              "password_encrypted",
              NODE_NAME_TEMPLATE.formatted("node.id")),
          new EncryptedColumn("Patroni passwords", "cluster", "id", "patroni_password", "name"),
          new EncryptedColumn("pooler and DNS secrets", "cluster", "id", "client_secrets", "name"),
          new EncryptedColumn(
              "connection strings of detached standbys",
              "failover_step",
              "node_id",
              "upstream",
              NODE_NAME_SQL),
          new EncryptedColumn(
              "standby connection strings", "node_upstream", "node_id", "upstream", NODE_NAME_SQL),
          new EncryptedColumn("SSH keys", "ssh_key", "id", "sealed_key", "id"),
          new EncryptedColumn("token signing keys", "signing_key", "id", "sealed_pair", "id"),
          new EncryptedColumn(
              "identity provider tokens",
              "provider_session",
              "session",
              "sealed_id_token",
              "session"),
          new EncryptedColumn(
              "notification channel addresses", "alert_channel", "id", "sealed_target", "name"),
          new EncryptedColumn(
              "lost rows", "lost_transaction_report", "incident_id", "sealed_rows", "node"));

  private final AesGcmCipher now;
  private final AesGcmCipher oldCipher;
  private final boolean skipUnreadable;
  private final Set<String> left = new LinkedHashSet<>();

  private SecretKeyRotation(AesGcmCipher now, AesGcmCipher oldCipher, boolean skipUnreadable) {
    this.now = now;
    this.oldCipher = oldCipher;
    this.skipUnreadable = skipUnreadable;
  }

  /**
   * @param skipUnreadable whether to skip secrets that neither key decrypts
   */
  public static KeyRotationResult run(
      DataSource controlDatabase, String key, String previous, boolean skipUnreadable)
      throws SQLException {
    SecureRandom random = new SecureRandom();
    AesGcmCipher oldCipher = AesGcmCipher.fromBase64(previous, PREVIOUS_KEY_SETTING, random);
    SecretKeyRotation rotation =
        new SecretKeyRotation(AesGcmCipher.fromBase64(key, random), oldCipher, skipUnreadable);
    return Transactions.call(
        controlDatabase,
        connection -> {
          Map<String, Integer> reencryptedCounts = rotation.reencryptAll(connection);
          return new KeyRotationResult(reencryptedCounts, List.copyOf(rotation.left));
        });
  }

  private Map<String, Integer> reencryptAll(Connection connection) throws SQLException {
    // Writers queue behind a pending lock request (PostgreSQL manual, Explicit Locking).
    Sql.execute(connection, "set local lock_timeout = '3s'");
    for (EncryptedColumn encryptedColumn : ENCRYPTED_COLUMNS) {
      // Allows reads but blocks writes, which might use the old key.
      Sql.execute(
          connection, "lock table " + encryptedColumn.table() + " in share row exclusive mode");
    }
    Map<String, Integer> reencryptedCounts = new LinkedHashMap<>();
    for (EncryptedColumn encryptedColumn : ENCRYPTED_COLUMNS) {
      reencryptedCounts.put(encryptedColumn.what(), reencryptColumn(connection, encryptedColumn));
    }
    if (!skipUnreadable && !left.isEmpty()) {
      throw undecryptableException();
    }
    return reencryptedCounts;
  }

  /** Identifies rows by ctid, which is stable while the table is locked. */
  private int reencryptColumn(Connection connection, EncryptedColumn encryptedColumn)
      throws SQLException {
    String selectSql =
        "select ctid::text, %s, %s, %s from %s where %2$s is not null order by 4"
            .formatted(
                encryptedColumn.context(),
                encryptedColumn.column(),
                encryptedColumn.owner(),
                encryptedColumn.table());
    String updateSql =
        "update %s set %s = ? where ctid = ?::tid"
            .formatted(encryptedColumn.table(), encryptedColumn.column());
    try (PreparedStatement selectStatement = connection.prepareStatement(selectSql);
        PreparedStatement updateStatement = connection.prepareStatement(updateSql);
        ResultSet row = selectStatement.executeQuery()) {
      int updatedCount = 0;
      while (row.next()) {
        UUID context = row.getObject(2, UUID.class);
        byte[] ciphertext = row.getBytes(3);
        if (canDecrypt(now, context, ciphertext)) {
          continue;
        }
        if (!canDecrypt(oldCipher, context, ciphertext)) {
          left.add(row.getString(4) + " (" + encryptedColumn.what() + ")");
          continue;
        }
        updateStatement.setBytes(1, now.encrypt(context, oldCipher.decrypt(context, ciphertext)));
        updateStatement.setString(2, row.getString(1));
        updateStatement.addBatch();
        updatedCount++;
      }
      updateStatement.executeBatch();
      return updatedCount;
    }
  }

  private static boolean canDecrypt(AesGcmCipher cipher, UUID context, byte[] ciphertext) {
    try {
      cipher.decrypt(context, ciphertext);
      return true;
    } catch (MissingSecretException decryptFailure) {
      return false;
    }
  }

  private MissingSecretException undecryptableException() {
    String suffix = left.size() > MAX_LISTED ? " and " + (left.size() - MAX_LISTED) + " more" : "";
    return new MissingSecretException(
        "Neither key decrypts the secrets of "
            + String.join(", ", left.stream().limit(MAX_LISTED).toList())
            + suffix
            + ". Nothing was changed. Set the key they were stored with in "
            + PREVIOUS_KEY_SETTING
            + ". If that key is lost, skip them with --leave-unreadable on.");
  }
}
