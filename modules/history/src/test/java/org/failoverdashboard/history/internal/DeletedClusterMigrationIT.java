package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.postgres.Sql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the upgrade of permissions on clusters that an earlier release deleted. */
@Tag("storage")
class DeletedClusterMigrationIT extends StoredHistory {
  private static final String SCRIPT = "/db/migration/V570__permissions_of_deleted_clusters.sql";
  private static final Instant DELETED_AT = Instant.parse("2026-06-01T00:00:00Z");

  private static final String ROWS_SQL =
      """
      insert into cluster (id, name, policy) values (gen_random_uuid(), 'recreated', '{}');
      insert into person (id, name, password_hash, grants, created_at)
        select gen_random_uuid(), name, '', grants, at::timestamptz
          from (values ('before', 'viewer admin:gone viewer:planned admin:recreated', '2026-01-01'),
                       ('created-after', 'admin:gone', '2026-07-01'),
                       ('edited-after', 'admin:gone', '2026-01-01')) sample (name, grants, at);
      insert into api_key (id, name, prefix, key_hash, grants, created_at, created_by, expires_at)
        select gen_random_uuid(), name, name, '', 'operator:gone', at::timestamptz, 'ann', now()
          from (values ('key-after', '2026-07-01'), ('key-before', '2026-01-01')) sample (name, at);
      """;

  @Test
  void removesOnlyPermissionsThatPrecedeTheDeletion() throws Exception {
    Instant editedAt = DELETED_AT.plusSeconds(1);
    append(
        event(DELETED_AT, "cluster:gone", "inventory.cluster_deleted", Map.of("name", "gone")),
        event(
            DELETED_AT,
            "cluster:recreated",
            "inventory.cluster_deleted",
            Map.of("name", "recreated")),
        event(editedAt, "access", "access.person.changed", Map.of("person", "edited-after")));

    try (Connection connection = controlDatabase.ownerDataSource().getConnection();
        Statement statement = connection.createStatement();
        InputStream script = getClass().getResourceAsStream(SCRIPT)) {
      statement.execute(ROWS_SQL);
      statement.execute(new String(script.readAllBytes(), StandardCharsets.UTF_8));

      List<String> holders =
          Sql.list(
              connection,
              "select name, grants from person union select name, grants from api_key",
              row -> row.getString(1) + "=" + row.getString(2));
      assertThat(holders)
          .containsExactlyInAnyOrder(
              "before=viewer viewer:planned admin:recreated",
              "created-after=admin:gone",
              "edited-after=admin:gone",
              "key-after=operator:gone",
              "key-before=");
    }
  }
}
