package org.failoverdashboard.failover.internal.repository;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.failover.internal.servers.ReplicationSlotReconciler;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Stores each standby's {@code primary_conninfo}, encrypted. */
public final class StandbyUpstreamStore implements ReplicationSlotReconciler.NodeSettingStore {
  private static final String UPSERT_UPSTREAM_SQL =
      """
      insert into node_upstream (node_id, upstream)
      select id, ? from node where id = ?
      on conflict (node_id) do update
        set upstream = excluded.upstream, noted_at = excluded.noted_at
      """;

  private final DataSource database;
  private final SecretCipher secretCipher;
  private final Map<NodeId, String> cachedUpstreams = new ConcurrentHashMap<>();

  public StandbyUpstreamStore(DataSource database, SecretCipher secretCipher) {
    this.database = database;
    this.secretCipher = secretCipher;
  }

  /** Skips values that were encrypted with another key, so that they are stored again. */
  @Override
  public Map<NodeId, String> read() throws SQLException {
    Map<NodeId, String> upstreams = new HashMap<>();
    Sql.each(
        database,
        "select node_id, upstream from node_upstream",
        row -> {
          UUID node = row.getObject(1, UUID.class);
          try {
            upstreams.put(new NodeId(node), secretCipher.decrypt(node, row.getBytes(2)));
          } catch (MissingSecretException _) {
            // Encrypted with another key.
          }
        });
    cachedUpstreams.putAll(upstreams);
    return upstreams;
  }

  /** Returns the cached value, for use while the control database is unavailable. */
  Optional<String> cachedUpstream(NodeId node) {
    return Optional.ofNullable(cachedUpstreams.get(node));
  }

  /** Stores nothing without a secret key. A readiness check reports the missing key. */
  @Override
  public void save(NodeId node, String upstream) throws SQLException {
    byte[] ciphertext;
    try {
      ciphertext = secretCipher.encrypt(node.value(), upstream);
    } catch (MissingSecretException missingSecret) {
      return;
    }
    Sql.update(database, UPSERT_UPSTREAM_SQL, ciphertext, node.value());
    cachedUpstreams.put(node, upstream);
  }
}
