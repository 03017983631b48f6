package org.failoverdashboard.failover.internal.repository;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a request that its sender may repeat. Keys are opaque and private to each sender.
 *
 * @param key the client's {@code Idempotency-Key}, or null
 * @param digest detects a key that is reused for another request
 */
public record IdempotentRequest(Actor by, @Nullable String key, String digest) {
  /**
   * Returns the id of the row that an earlier request with this key inserted.
   *
   * @throws InventoryConflictException if the key was used for another request
   */
  public Optional<UUID> findIn(Connection connection, String table) throws SQLException {
    return key == null
        ? Optional.empty()
        : Optional.ofNullable(
            Sql.first(
                connection,
                "select id, request_digest from "
                    + table
                    + " where ordered_kind = ? and ordered_by = ? and idempotency_key = ?",
                row -> {
                  if (!row.getString(2).equals(digest)) {
                    throw new InventoryConflictException(
                        "Idempotency-Key", "This key was used for another request. Use a new key.");
                  }
                  return row.getObject(1, UUID.class);
                },
                by.kind(),
                by.name(),
                key));
  }
}
