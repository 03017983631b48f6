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

/** Edits: first the servers are asked, then all is written at once, with the events of it. */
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
      // Outside of the transaction that writes: a silent server must not hold up other edits.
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
   * Ends every pause and maintenance whose time is over. Only then others are told, and of what was
   * ended here alone: what memory says may have been paused anew, and whoever is silent holds up no
   * other cluster.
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

  /** Nobody is there to be told: readiness says it for as long as it is so. */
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
   * Says what a failed transaction means to whoever wanted it.
   *
   * @return what is to be thrown instead; the failure itself when it says enough, or is a fault of
   *     this program
   */
  private static RuntimeException explained(RuntimeException failure) {
    if (find(failure, OptimisticLockException.class).isPresent()) {
      return new InventoryConflictException(
          "",
          "somebody else changed the same at this moment; read it again and repeat your change");
    }
    Optional<SQLException> sql = find(failure, SQLException.class);
    if (sql.isEmpty()) {
      return failure;
    }
    if (String.valueOf(sql.get().getSQLState()).startsWith(INTEGRITY_VIOLATION)) {
      return new InventoryConflictException(
          "", "it does not fit what is stored: " + Causes.rootMessage(failure));
    }
    return new ControlDatabaseException(
        "The control database did not answer: " + Causes.rootMessage(failure), failure);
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
