package org.failoverdashboard.regions.internal.servers;

import jakarta.annotation.Resource;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.SlotSizeLimit;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SynchronizedStandbySlots;
import org.failoverdashboard.regions.api.edits.EditPlan.Effect;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.domain.ServerCleanup;
import org.jspecify.annotations.Nullable;

/** Removes the managed list and the slot copies from the servers of deleted nodes. */
@ApplicationScoped
public class ServerCleaner {
  private static final String DROP_SLOT_SQL =
      "select pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name = ? and not active";

  @Resource(lookup = "jdbc/control", shareable = false)
  private DataSource controlDatabase;

  @Inject private Inventory inventory;
  private final ServerConnector connector = new ServerConnector();

  /**
   * Reads what the deletion erases from the control database. Run the result after the commit: from
   * then on, no instance can write a list again or rely on one.
   *
   * @return performs the cleanups, and returns what could not be removed
   */
  public Supplier<List<Effect>> prepare(List<ServerCleanup> cleanups) {
    List<Supplier<Optional<Effect>>> steps = cleanups.stream().map(this::prepare).toList();
    return () -> steps.stream().flatMap(step -> step.get().stream()).toList();
  }

  private Supplier<Optional<Effect>> prepare(ServerCleanup cleanup) {
    Cluster cluster = inventory.cluster(cleanup.cluster()).orElse(null);
    Node node = cluster == null ? null : cluster.node(cleanup.node().name()).orElse(null);
    if (cluster == null || node == null) {
      // A concurrent edit has deleted it, so this edit is planned again.
      return Optional::empty;
    }
    Credentials credentials = inventory.credentials(node.id());
    Map<String, @Nullable String> replacedValues =
        new ReplacedSettings(controlDatabase)
            .find(cluster.id())
            .map(it -> it.servers().get(node.name()))
            .orElse(Map.of());
    return () -> {
      try (Connection server = connector.open(node.address(), credentials, inventory.tls())) {
        if (cleanup.list()) {
          JdbcSynchronousReplicationService.restore(node, server, replacedValues);
        }
        SynchronizedStandbySlots.resetIfManaged(server);
        for (String slot : cleanup.slots()) {
          Sql.call(server, DROP_SLOT_SQL, slot);
        }
        if (!cleanup.keepsSlots()) {
          SlotSizeLimit.resetIfManaged(server);
        }
        return Optional.empty();
      } catch (SQLException failure) {
        String cause = "removing them failed (%s)".formatted(Sql.errorSummary(failure));
        return Optional.of(ServerCleanup.leftover(cleanup.cluster(), cleanup.node(), cause));
      }
    };
  }
}
