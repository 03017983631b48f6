package org.failoverdashboard.failover.internal.repository;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.failover.internal.repository.LeaseGuardedStatements.Change;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this instance's failover records in memory, and rewrites any that the control database
 * loses. An asynchronously replicated control database can lose its last commits in its own
 * failover (PostgreSQL manual, 26.2.8).
 *
 * <p>Invariant: a failover that another instance has resumed is never rewritten.
 */
final class FailoverRedoLog {
  /** Enough for all failovers of a lost region. */
  private static final int MAX_ENTRIES = 1_000;

  /** Finds failovers that are missing, or are running with only this instance's steps. */
  private static final String UNFINISHED_SQL =
      """
      select known, id is null, (select count(*) from failover_step where failover_id = id)
      from unnest(?::text[]::uuid[]) known left join failover on id = known
      where id is null or state = 'RUNNING' and not exists (
        select from failover_step where failover_id = id and observer <> ?)
      """;

  private record Row(UUID failover, boolean gone, int steps) {}

  /**
   * One that is recorded again.
   *
   * @param published null where it had not come so far
   */
  record Redone(FailoverClaim claim, @Nullable NodeId published) {}

  private static final class Recorded {
    final FailoverClaim claim;

    /** The first one makes its row. */
    final List<Change> changes = new ArrayList<>();

    /** Each step and its node once, as in their table. */
    final Set<List<@Nullable Object>> steps = new HashSet<>();

    @Nullable NodeId publishedPrimary;
    boolean ended;

    Recorded(FailoverClaim claim) {
      this.claim = claim;
    }
  }

  /** Of a failover at one moment: all of it was committed by then. */
  private record Known(Redone redone, List<Change> changes, int steps, boolean ended) {}

  private final LeaseGuardedStatements statements;
  private final String instanceName;

  /** In the order in which they began. */
  private final Map<UUID, Recorded> entriesByFailover = new LinkedHashMap<>();

  FailoverRedoLog(LeaseGuardedStatements statements, String instanceName) {
    this.statements = statements;
    this.instanceName = instanceName;
  }

  // ---- what was recorded

  /** Remembers a new failover, with the statement that recreates its row if it is missing. */
  synchronized void recordStart(FailoverClaim claim, String sql, @Nullable Object... values) {
    entriesByFailover.put(claim.id(), new Recorded(claim));
    append(claim, sql, values);
    if (entriesByFailover.size() > MAX_ENTRIES) {
      entriesByFailover.remove(entriesByFailover.keySet().iterator().next());
    }
  }

  /**
   * Returns whether the failover started here. If its row is lost, its operation looks pending
   * again but must not restart.
   */
  synchronized boolean hasStarted(UUID failoverId) {
    return entriesByFailover.containsKey(failoverId);
  }

  void append(FailoverClaim claim, String sql, @Nullable Object... values) {
    updateEntry(claim, entry -> entry.changes.add(new Change(sql, Arrays.asList(values))));
  }

  /**
   * @param values the step and its node come first
   */
  synchronized void recordIntent(FailoverClaim claim, String sql, @Nullable Object... values) {
    append(claim, sql, values);
    updateEntry(claim, entry -> entry.steps.add(Arrays.asList(values).subList(0, 2)));
  }

  void recordPublished(FailoverClaim claim, NodeId primary) {
    updateEntry(claim, entry -> entry.publishedPrimary = primary);
  }

  void recordEnd(FailoverClaim claim) {
    updateEntry(claim, entry -> entry.ended = true);
  }

  /** Ignores failovers that another instance started. */
  private synchronized void updateEntry(FailoverClaim claim, Consumer<Recorded> update) {
    Recorded entry = entriesByFailover.get(claim.id());
    if (entry != null) {
      update.accept(entry);
    }
  }

  // ---- recording it again

  /** Rewrites failovers that are missing, or that ended but are stored as running. */
  List<Redone> restoreFailovers(long token) throws FailoverLogException {
    return restoreFailovers(snapshotEntries(), token, false);
  }

  /**
   * Rewrites one failover, including missing steps. Step order identifies the chosen node, so only
   * the thread that resumes it may call this.
   */
  List<Redone> restoreFailovers(FailoverClaim claim) throws FailoverLogException {
    Known snapshot = snapshotEntries().get(claim.id());
    return snapshot == null
        ? List.of()
        : restoreFailovers(Map.of(claim.id(), snapshot), claim.token(), true);
  }

  private List<Redone> restoreFailovers(Map<UUID, Known> known, long token, boolean steps)
      throws FailoverLogException {
    Map<UUID, Row> unfinishedRows = findUnfinished(known.keySet());
    List<Redone> restoredFailovers = new ArrayList<>();
    for (Known snapshot : known.values()) {
      FailoverClaim claim = snapshot.redone().claim();
      Row row = unfinishedRows.get(claim.id());
      if (row != null
          && (row.gone() || snapshot.ended() || (steps && row.steps() < snapshot.steps()))) {
        List<Change> changes = snapshot.changes();
        if (statements.applyAtomically(
            token, row.gone() ? changes : changes.subList(1, changes.size()))) {
          restoredFailovers.add(snapshot.redone());
        } else if (isPermanentlyLost(row, token)) {
          removeEntry(claim);
        }
      }
    }
    return restoredFailovers;
  }

  /**
   * Whether the cluster has gone on without it. A lease that went back too is renewed soon, and
   * another thread may have been quicker.
   */
  private boolean isPermanentlyLost(Row row, long token) throws FailoverLogException {
    return statements.holdsLease(token)
        && findUnfinished(Set.of(row.failover())).containsValue(row);
  }

  private Map<UUID, Row> findUnfinished(Set<UUID> failoverIds) throws FailoverLogException {
    Map<UUID, Row> rowsByFailover = new LinkedHashMap<>();
    if (!failoverIds.isEmpty()) {
      Object idArray = failoverIds.stream().map(UUID::toString).toArray(String[]::new);
      statements
          .read(
              UNFINISHED_SQL,
              row -> new Row(row.getObject(1, UUID.class), row.getBoolean(2), row.getInt(3)),
              idArray,
              instanceName)
          .forEach(row -> rowsByFailover.put(row.failover(), row));
    }
    return rowsByFailover;
  }

  private synchronized Map<UUID, Known> snapshotEntries() {
    Map<UUID, Known> known = new LinkedHashMap<>();
    entriesByFailover.forEach((id, entry) -> {
      Redone redone = new Redone(entry.claim, entry.publishedPrimary);
      known.put(id, new Known(redone, List.copyOf(entry.changes), entry.steps.size(), entry.ended));
    });
    return known;
  }

  private synchronized void removeEntry(FailoverClaim claim) {
    entriesByFailover.remove(claim.id());
  }
}
