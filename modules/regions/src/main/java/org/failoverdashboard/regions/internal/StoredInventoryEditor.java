package org.failoverdashboard.regions.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import jakarta.persistence.OptimisticLockException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.ControlDatabaseException;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryChange;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEdit.DeclaredBeside;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Import;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Pause;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.InventoryEditor.PauseOrdered;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.edits.Stored;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.domain.DeclaredRegion;
import org.failoverdashboard.regions.domain.Draft;
import org.failoverdashboard.regions.internal.QueryCache.Query;
import org.failoverdashboard.regions.internal.servers.ServerCheck;
import org.jspecify.annotations.Nullable;

/**
 * Applies inventory edits: it checks the servers, then writes the changes and events atomically.
 */
@ApplicationScoped
public class StoredInventoryEditor implements InventoryEditor {
  private static final String INTEGRITY_VIOLATION = "23";
  private static final Query<InventoryForm> EXPORT = new Query<>("export");
  private static final Query<List<Stored<RegionForm>>> REGIONS = new Query<>("regions");
  private static final Query<List<Stored<ClusterForm>>> CLUSTERS = new Query<>("clusters");

  private static final System.Logger LOG = System.getLogger(StoredInventoryEditor.class.getName());

  @Inject QueryCache cache;
  @Inject Event<PauseOrdered> pausing;
  @Inject ControlDatabase database;
  @Inject InventoryStore store;
  @Inject private ServerCheck servers;
  @Inject Inventory inventory;

  @Override
  public InventoryForm export() {
    return cache.answer(EXPORT, () -> asking(store::read).declared().toForm());
  }

  @Override
  public List<Stored<RegionForm>> regions() {
    return cache.answer(
        REGIONS,
        () ->
            asking(store::read).regions().stream()
                .map(region -> new Stored<>(DeclaredRegion.of(region).toForm(), region.version()))
                .toList());
  }

  @Override
  public List<Stored<ClusterForm>> clusters() {
    return cache.answer(CLUSTERS, this::readClusters);
  }

  private List<Stored<ClusterForm>> readClusters() {
    InventorySnapshot stored = asking(store::read);
    return stored.clusters().stream()
        .map(cluster -> new Stored<>(stored.declared(cluster).toForm(), cluster.version()))
        .toList();
  }

  @Override
  public List<InventoryChange> edit(InventoryEdit edit, Options options, Actor actor) {
    Draft planned = asking(() -> store.draft(edit));
    servers.refuseForbidden(planned);
    List<InventoryChange> beside =
        edit instanceof Import(_, _, DeclaredBeside more) && more != null
            ? more.changes()
            : List.of();
    if (options.checkServers()) {
      // Runs outside the transaction, so that an unresponsive server does not block other
      // edits.
      servers.check(planned);
    }
    if (options.dryRun()) {
      return joined(planned.changes(), beside);
    }
    if (edit instanceof Pause pause) {
      tell(pause);
    }
    Draft written = asking(() -> store.write(edit, actor));
    cache.forget();
    inventory.refresh();
    return joined(written.changes(), beside);
  }

  private static List<InventoryChange> joined(
      List<InventoryChange> inventory, List<InventoryChange> beside) {
    return Stream.concat(inventory.stream(), beside.stream()).toList();
  }

  private void tell(Pause pause) {
    inventory
        .cluster(pause.cluster())
        .ifPresent(cluster -> pausing.fire(new PauseOrdered(cluster, pause.paused())));
  }

  /**
   * Ends expired pauses and maintenance periods. Listeners are notified afterwards, and only of
   * what this call ended, because a pause may have been renewed and a slow listener must not delay
   * other clusters.
   */
  void endHandsOff() {
    List<InventoryEdit> ended = asking(() -> store.endHandsOff(Actor.rule("time-is-over")));
    cache.forget();
    inventory.refresh();
    for (InventoryEdit end : ended) {
      if (end instanceof Pause pause) {
        tellOfEnd(pause);
      }
    }
  }

  /** Logs a failure, because there is no user to report it to. Readiness also shows it. */
  private void tellOfEnd(Pause pause) {
    try {
      tell(pause);
    } catch (InventoryConflictException refused) {
      LOG.log(System.Logger.Level.WARNING, "{0}", refused.getMessage());
    }
  }

  private <T> T asking(Supplier<T> question) {
    database.requireMigrated();
    try {
      return question.get();
    } catch (RuntimeException failure) {
      throw explained(failure);
    }
  }

  /**
   * Translates a failed transaction for the caller.
   *
   * @return the exception to throw; the original if it is not a database error
   */
  private static RuntimeException explained(RuntimeException failure) {
    if (find(failure, OptimisticLockException.class).isPresent()) {
      return new InventoryConflictException(
          "", "the object was modified concurrently; reload it and repeat your change");
    }
    Optional<SQLException> sql = find(failure, SQLException.class);
    if (sql.isEmpty()) {
      return failure;
    }
    if (String.valueOf(sql.get().getSQLState()).startsWith(INTEGRITY_VIOLATION)) {
      return new InventoryConflictException(
          "", "the change conflicts with stored data: " + Causes.rootMessage(failure));
    }
    return new ControlDatabaseException(
        "The control database is unavailable: " + Causes.rootMessage(failure), failure);
  }

  private static <T extends Throwable> Optional<T> find(Throwable failure, Class<T> wanted) {
    @Nullable Throwable cause = failure;
    for (int depth = 0; cause != null && depth < Causes.DEEPEST; depth++) {
      if (wanted.isInstance(cause)) {
        return Optional.of(wanted.cast(cause));
      }
      cause = cause.getCause();
    }
    return Optional.empty();
  }
}
