package org.failoverdashboard.regions.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.edits.ClusterActivity;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Import;
import org.failoverdashboard.regions.api.edits.InventoryEdit.ImportSection;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Maintenance;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Pause;
import org.failoverdashboard.regions.api.edits.InventoryEditor.ClustersDeleted;
import org.failoverdashboard.regions.api.edits.RunningOperation;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.failoverdashboard.regions.domain.ClusterChange;
import org.failoverdashboard.regions.domain.DeclaredCluster;
import org.failoverdashboard.regions.domain.DeclaredNode;
import org.failoverdashboard.regions.domain.DeclaredRouting;
import org.failoverdashboard.regions.domain.InventoryDraft;
import org.failoverdashboard.regions.domain.InventoryEditPlanner;
import org.failoverdashboard.regions.domain.OperationConflicts;
import org.failoverdashboard.regions.domain.PasswordSource;
import org.failoverdashboard.regions.domain.SuspensionExpiry;
import org.failoverdashboard.regions.internal.secrets.NodePasswords;
import org.hibernate.Session;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the inventory tables, with one transaction per method.
 *
 * <p>Edits are serialized across instances, so validation results still hold when they are written.
 */
@ApplicationScoped
@Transactional
public class InventoryStore implements MemoryInventory.Source {
  /** An arbitrary key that no other advisory lock uses. */
  private static final long EDIT_LOCK_KEY = 0x696E_7665_6E74_6F72L;

  private static final String CHANGE_LOST_REASON =
      "the control database lost the last change to this cluster; check its policy,"
          + " nodes and maintenance state, repeat the change, then resume the cluster";

  /** Hashes the row contents, because not every change increments a version. */
  private static final String REVISION_SQL =
      """
      select encode(sha256(convert_to(concat_ws(';',
               (select string_agg(cast(r as text), ',' order by r.code) from region r),
               (select string_agg(cast(c as text), ',' order by c.id) from cluster c),
               (select string_agg(cast(n as text), ',' order by n.id) from node n)), 'UTF8')), 'hex')
      """;

  @PersistenceContext(unitName = "control")
  private EntityManager entityManager;

  @Inject private NodePasswords passwords;
  @Inject private SecretCipher secretCipher;
  @Inject private InventoryEvents inventoryEvents;
  @Inject private EventStore events;
  @Inject private IdGenerator idGenerator;
  @Inject private Time time;
  @Inject private ClusterActivity activity;
  @Inject private Event<ClustersDeleted> deletions;

  @Inject
  @Setting.Value(Setting.GROUP_STATUS)
  private Optional<String> groupStatusFile;

  @Override
  public String revision() {
    return (String) entityManager.createNativeQuery(REVISION_SQL, String.class).getSingleResult();
  }

  @Override
  public InventorySnapshot read() {
    return loadRows().toSnapshot();
  }

  @Override
  public void pause(List<Cluster> clusters) {
    acquireEditLock();
    InventoryRows rows = loadRows();
    for (Cluster cluster : clusters) {
      // Another instance may already have paused it.
      rows.cluster(cluster.name())
          .filter(row -> row.version() < cluster.version() && !row.paused())
          .ifPresent(row -> restorePause(cluster));
    }
  }

  /** Restores the original details if the lost change was itself a pause. */
  private void restorePause(Cluster cluster) {
    Suspension suspension = cluster.pausedBy();
    if (cluster.paused() && suspension != null) {
      write(
          new Pause(cluster.name(), true, suspension.reason(), suspension.until()),
          suspension.by());
    } else {
      write(new Pause(cluster.name(), true, CHANGE_LOST_REASON), Actor.rule("change-lost"));
    }
  }

  InventoryDraft createDraft(InventoryEdit edit, Actor actor) {
    InventoryRows rows = loadRows();
    InventoryDraft draft = createDraft(edit, rows);
    var _ = rows.portsAfter(draft);
    refuseConflicts(draft, rows, actor, false);
    return draft;
  }

  /**
   * @param exclude whether to keep operations from starting, so that the result holds at the commit
   */
  private void refuseConflicts(
      InventoryDraft draft, InventoryRows rows, Actor actor, boolean exclude) {
    for (ClusterChange change : ClusterChange.of(draft)) {
      if (OperationConflicts.arePossible(change)) {
        ClusterId id = new ClusterId(rows.cluster(change.name()).orElseThrow().id());
        List<RunningOperation> operations =
            entityManager
                .unwrap(Session.class)
                .doReturningWork(connection -> {
                  if (exclude && change.changesTopology()) {
                    activity.excludeOperations(connection, id);
                  }
                  return activity.operations(connection, id, actor);
                });
        OperationConflicts.refuse(change, operations);
      }
    }
  }

  /** Ends all expired pauses and maintenance periods and returns the edits. */
  List<InventoryEdit> endExpiredSuspensions(Actor actor) {
    acquireEditLock();
    // Uses the database clock, so that one instance's wrong clock cannot resume failover
    // early.
    Number now =
        (Number)
            entityManager
                .createNativeQuery("select cast(extract(epoch from now()) * 1000 as bigint)")
                .getSingleResult();
    List<InventoryEdit> expiryEdits =
        SuspensionExpiry.of(
            loadRows().toSnapshot().clusters(), Instant.ofEpochMilli(now.longValue()));
    expiryEdits.forEach(end -> write(end, actor));
    return expiryEdits;
  }

  private void acquireEditLock() {
    entityManager
        .createNativeQuery("select cast(pg_advisory_xact_lock(:lock) as text)")
        .setParameter("lock", EDIT_LOCK_KEY)
        .getSingleResult();
  }

  /**
   * Writes a planned edit.
   *
   * @param asPlanned whether the plan holds for the changes that the edit would now make
   * @return empty if it does not
   */
  Optional<InventoryDraft> write(
      InventoryEdit edit, Actor actor, Predicate<InventoryDraft> asPlanned) {
    acquireEditLock();
    InventoryRows rows = loadRows();
    InventoryDraft draft = createDraft(edit, rows);
    if (!asPlanned.test(draft)) {
      return Optional.empty();
    }
    refuseConflicts(draft, rows, actor, true);
    write(edit, draft, rows, actor);
    return Optional.of(draft);
  }

  /** Writes a pause or maintenance that this instance itself begins or ends. */
  private void write(InventoryEdit edit, Actor actor) {
    InventoryRows rows = loadRows();
    write(edit, createDraft(edit, rows), rows, actor);
    entityManager.flush();
  }

  private void write(InventoryEdit edit, InventoryDraft draft, InventoryRows rows, Actor actor) {
    // Uses the database's precision, so that the events match the rows.
    Instant now = time.now().truncatedTo(ChronoUnit.MICROS);
    boolean recorded = draft.changesAnything() || startsSuspension(edit);
    List<DomainEvent> newEvents =
        recorded ? inventoryEvents.forEdit(edit, draft.changes(), actor, now) : List.of();
    // A failover's claim needs the cluster's row, so an ordinary edit must not hold it while it
    // waits for the event store. Other edits lock keys, and would deadlock in that order.
    boolean eventsFirst =
        ClusterChange.of(draft).stream()
            .noneMatch(it -> it.before() == null || it.changesTopology());
    if (eventsFirst) {
      appendEvents(newEvents);
    }
    rows.write(draft);
    announceDeletions(draft, actor);
    if (edit instanceof Import(_, _, ImportSection section) && section != null) {
      entityManager.unwrap(Session.class).doWork(connection -> section.write(connection, actor));
    }
    if (recorded) {
      storeSuspension(edit, rows, actor, now);
    }
    if (!eventsFirst) {
      appendEvents(newEvents);
    }
  }

  private void announceDeletions(InventoryDraft draft, Actor actor) {
    List<String> names =
        ClusterChange.of(draft).stream()
            .filter(change -> change.after() == null)
            .map(ClusterChange::name)
            .toList();
    if (!names.isEmpty()) {
      deletions.fire(new ClustersDeleted(names, actor));
    }
  }

  /** Also true for a repeated request, which may change the reason or expiry. */
  private static boolean startsSuspension(InventoryEdit edit) {
    return (edit instanceof Pause pause && pause.paused())
        || (edit instanceof Maintenance maintenance && maintenance.on());
  }

  /** Appends under the edit lock, so that events are in commit order. */
  private void appendEvents(List<DomainEvent> newEvents) {
    if (!newEvents.isEmpty()) {
      entityManager.flush();
      entityManager
          .unwrap(Session.class)
          .doWork(connection -> events.append(connection, newEvents));
    }
  }

  /** Stores who requested a pause or maintenance, or clears that when it ends. */
  private void storeSuspension(InventoryEdit edit, InventoryRows rows, Actor actor, Instant now) {
    if (edit instanceof Pause pause) {
      rows.cluster(pause.cluster())
          .ifPresent(row ->
              row.setSuspension(createSuspension(actor, now, pause.reason(), pause.until())));
    }
    if (edit instanceof Maintenance maintenance) {
      rows.node(maintenance.cluster(), maintenance.node())
          .ifPresent(row ->
              row.setSuspension(
                  createSuspension(actor, now, maintenance.reason(), maintenance.until())));
    }
  }

  private static Suspension createSuspension(
      Actor actor, Instant now, @Nullable String reason, @Nullable Instant expiresAt) {
    return new Suspension(actor, now, ReasonValidator.required(reason), expiresAt);
  }

  private InventoryRows loadRows() {
    return new InventoryRows(entityManager, secretCipher, idGenerator);
  }

  /** Plans the edit. A resubmitted, identical password counts as unchanged. */
  private InventoryDraft createDraft(InventoryEdit edit, InventoryRows rows) {
    InventoryDraft draft =
        InventoryEditPlanner.draft(edit, rows.toVersionedInventory(), groupStatusFile.isPresent());
    return draft.mapClusters(cluster ->
        dropUnchangedPatroniPassword(cluster, rows)
            .withClients(dropUnchangedRoutingSecrets(cluster, rows))
            .withNodes(
                cluster.nodes().stream()
                    .map(node ->
                        node.secret() instanceof PasswordSource.Plain(String password)
                                && isStored(rows, cluster, node, password)
                            ? node.withSecret(new PasswordSource.Stored())
                            : node)
                    .toList()));
  }

  private DeclaredRouting dropUnchangedRoutingSecrets(DeclaredCluster cluster, InventoryRows rows) {
    DeclaredRouting submittedRouting = cluster.clients();
    return submittedRouting.secrets().isEmpty()
        ? submittedRouting
        : rows.cluster(cluster.name())
            .map(row -> row.routing().withoutKnownSecrets(submittedRouting, secretCipher))
            .orElse(submittedRouting);
  }

  private DeclaredCluster dropUnchangedPatroniPassword(
      DeclaredCluster cluster, InventoryRows rows) {
    PatroniApi submitted = cluster.patroni();
    return submitted != null
            && rows.cluster(cluster.name())
                .filter(row -> isStored(row, submitted, cluster.patroniSecret()))
                .isPresent()
        ? cluster.withPatroni(submitted.with(null))
        : cluster;
  }

  private boolean isStored(ClusterEntity row, PatroniApi submitted, @Nullable String secret) {
    return row.patroni()
        .filter(storedPatroni -> storedPatroni.api().equals(submitted.with(null)))
        .filter(storedPatroni -> passwords.isStored(row.id(), storedPatroni.secret(), secret))
        .isPresent();
  }

  private boolean isStored(
      InventoryRows rows, DeclaredCluster cluster, DeclaredNode node, String password) {
    return rows.node(cluster.name(), node.name()).stream()
        .anyMatch(row -> passwords.isStored(new NodeId(row.id()), row.toCredentials(), password));
  }
}
