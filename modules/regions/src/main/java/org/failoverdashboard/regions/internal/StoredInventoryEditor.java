package org.failoverdashboard.regions.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import jakarta.persistence.OptimisticLockException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.errors.ExceptionCauses;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.EditPlan;
import org.failoverdashboard.regions.api.edits.EditPlan.Effect;
import org.failoverdashboard.regions.api.edits.InventoryChange;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Import;
import org.failoverdashboard.regions.api.edits.InventoryEdit.ImportSection;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Pause;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.InventoryEditor.PauseRequested;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.edits.VersionedForm;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.domain.ClusterChange;
import org.failoverdashboard.regions.domain.DeclaredRegion;
import org.failoverdashboard.regions.domain.EditAssessment;
import org.failoverdashboard.regions.domain.ImportResets;
import org.failoverdashboard.regions.domain.InventoryDraft;
import org.failoverdashboard.regions.domain.ServerSurvey;
import org.failoverdashboard.regions.internal.QueryCache.Query;
import org.failoverdashboard.regions.internal.servers.NodeConnectionValidator;
import org.failoverdashboard.regions.internal.servers.ServerCleaner;
import org.failoverdashboard.regions.internal.servers.ServerSurveyor;

/**
 * Applies inventory edits. It plans each edit against the running servers, writes the changes and
 * events atomically, and then cleans up the servers that have left.
 */
@ApplicationScoped
public class StoredInventoryEditor implements InventoryEditor {
  private static final String INTEGRITY_SQLSTATE_CLASS = "23";
  private static final int MAX_PLANS = 3;
  private static final Query<InventoryForm> EXPORT_QUERY = new Query<>("export");
  private static final Query<List<VersionedForm<RegionForm>>> REGIONS = new Query<>("regions");
  private static final Query<List<VersionedForm<ClusterForm>>> CLUSTERS = new Query<>("clusters");

  private static final System.Logger LOG = System.getLogger(StoredInventoryEditor.class.getName());

  private final EditLimiter limiter = new EditLimiter(Duration.ofSeconds(20));

  @Inject QueryCache cache;
  @Inject Event<PauseRequested> pauseEvents;
  @Inject ControlDatabase database;
  @Inject InventoryStore store;
  @Inject private NodeConnectionValidator connectionValidator;
  @Inject private ServerSurveyor surveyor;
  @Inject private ServerCleaner cleaner;
  @Inject private InventoryEvents inventoryEvents;
  @Inject private Event<DomainEvent> events;
  @Inject private Time time;
  @Inject Inventory inventory;

  @Override
  public InventoryForm export() {
    return cache.get(EXPORT_QUERY, () -> withDatabase(store::read).toDeclared().toForm());
  }

  @Override
  public List<VersionedForm<RegionForm>> regions() {
    return cache.get(
        REGIONS,
        () ->
            withDatabase(store::read).regions().stream()
                .map(region ->
                    new VersionedForm<>(DeclaredRegion.of(region).toForm(), region.version()))
                .toList());
  }

  @Override
  public List<VersionedForm<ClusterForm>> clusters() {
    return cache.get(CLUSTERS, this::readClusters);
  }

  private List<VersionedForm<ClusterForm>> readClusters() {
    InventorySnapshot snapshot = withDatabase(store::read);
    return snapshot.clusters().stream()
        .map(cluster ->
            new VersionedForm<>(snapshot.toDeclared(cluster).toForm(), cluster.version()))
        .toList();
  }

  @Override
  public EditPlan edit(InventoryEdit edit, Options options, Actor actor) {
    for (int attempt = 0; attempt < MAX_PLANS; attempt++) {
      Optional<EditPlan> plan = planAndWrite(edit, options, actor);
      if (plan.isPresent()) {
        return plan.get();
      }
    }
    throw new InventoryConflictException(
        "", "Other edits changed the cluster while its servers were checked. Repeat this edit.");
  }

  /** Returns empty if a concurrent edit has outdated the plan. Nothing is written then. */
  private Optional<EditPlan> planAndWrite(InventoryEdit edit, Options options, Actor actor) {
    InventoryDraft draft = limiter.run(() -> withDatabase(() -> store.createDraft(edit, actor)));
    connectionValidator.refuseForbidden(draft);
    List<InventoryChange> sectionChanges =
        edit instanceof Import(_, _, ImportSection section) && section != null
            ? section.changes()
            : List.of();
    // Runs outside the transaction, so that an unresponsive server does not block other edits.
    List<ClusterChange> surveyed = ClusterChange.dependingOnServers(draft);
    ServerSurvey survey = surveyor.survey(draft, surveyed, options.check());
    EditAssessment assessment = EditAssessment.of(edit, draft, survey, options.check());
    EditPlan planned =
        new EditPlan(collectChanges(edit, draft, sectionChanges), assessment.effects());
    if (options.dryRun()) {
      return Optional.of(planned);
    }
    PreviewDigest.require(options.shown(), planned.digest(), "The plan");
    Predicate<InventoryDraft> asPlanned =
        current ->
            ClusterChange.dependingOnServers(current).equals(surveyed)
                && (options.shown() == null || current.changes().equals(draft.changes()));
    if (edit instanceof Pause pause) {
      notifyListeners(pause);
    }
    Supplier<List<Effect>> cleanup = cleaner.prepare(assessment.cleanups());
    Optional<InventoryDraft> written =
        limiter.run(() -> withDatabase(() -> store.write(edit, actor, asPlanned)));
    if (written.isEmpty()) {
      return Optional.empty();
    }
    cache.invalidate();
    inventory.refresh();
    EditPlan plan =
        new EditPlan(
            collectChanges(edit, written.get(), sectionChanges),
            Stream.concat(assessment.effects().stream(), cleanup.get().stream()).toList());
    plan.leftovers().forEach(it -> events.fire(inventoryEvents.forLeftover(it, actor, time.now())));
    return Optional.of(plan);
  }

  private static List<InventoryChange> collectChanges(
      InventoryEdit edit, InventoryDraft draft, List<InventoryChange> sectionChanges) {
    List<InventoryChange> inventory =
        edit instanceof Import importEdit
            ? ImportResets.mark(draft, importEdit.form())
            : draft.changes();
    return Stream.concat(inventory.stream(), sectionChanges.stream()).toList();
  }

  private void notifyListeners(Pause pause) {
    inventory
        .cluster(pause.cluster())
        .ifPresent(cluster -> pauseEvents.fire(new PauseRequested(cluster, pause.paused())));
  }

  /**
   * Ends expired pauses and maintenance periods. Listeners are notified afterwards, and only of
   * what this call ended, because a pause may have been renewed and a slow listener must not delay
   * other clusters.
   */
  void endExpiredSuspensions() {
    List<InventoryEdit> expiryEdits =
        withDatabase(() -> store.endExpiredSuspensions(Actor.rule("time-is-over")));
    cache.invalidate();
    inventory.refresh();
    for (InventoryEdit expiryEdit : expiryEdits) {
      if (expiryEdit instanceof Pause pause) {
        notifyOfExpiry(pause);
      }
    }
  }

  /** Logs a failure, because there is no user to report it to. Readiness also shows it. */
  private void notifyOfExpiry(Pause pause) {
    try {
      notifyListeners(pause);
    } catch (InventoryConflictException conflict) {
      LOG.log(System.Logger.Level.WARNING, "{0}", conflict.getMessage());
    }
  }

  private <T> T withDatabase(Supplier<T> action) {
    database.requireMigrated();
    try {
      return action.get();
    } catch (RuntimeException failure) {
      throw translateFailure(failure);
    }
  }

  /**
   * Translates a failed transaction for the caller.
   *
   * @return the exception to throw; the original if it is not a database error
   */
  private static RuntimeException translateFailure(RuntimeException failure) {
    if (ExceptionCauses.find(failure, OptimisticLockException.class).isPresent()) {
      return new InventoryConflictException(
          "", "the object was modified concurrently; reload it and repeat your change");
    }
    Optional<SQLException> sql = ExceptionCauses.find(failure, SQLException.class);
    if (sql.isEmpty()) {
      return failure;
    }
    if (String.valueOf(sql.get().getSQLState()).startsWith(INTEGRITY_SQLSTATE_CLASS)) {
      return new InventoryConflictException(
          "", "the change conflicts with stored data: " + ExceptionCauses.rootMessage(failure));
    }
    if (!SqlErrors.isOutage(sql.get())) {
      return SqlErrors.translate(sql.get());
    }
    return new ControlDatabaseException(
        "The control database is unavailable: " + ExceptionCauses.rootMessage(failure), failure);
  }
}
