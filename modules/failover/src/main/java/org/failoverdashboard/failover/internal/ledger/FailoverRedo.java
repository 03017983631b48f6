package org.failoverdashboard.failover.internal.ledger;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.failover.internal.ledger.LeasedStatements.Change;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * What this observer recorded of its failovers, to record it again: a control database that is
 * replicated asynchronously may fail over without its last second (PostgreSQL manual, 26.2.8
 * "Synchronous Replication"). That takes a whole failover with it or only its last records: what
 * the standbys streamed from that are cut, who was promoted, and that it has ended.
 *
 * <p>Invariant: nothing is recorded again of a failover that another observer has gone on with.
 */
final class FailoverRedo {
  /** Who finds more of them gone has other worries. */
  private static final int KEPT = 100;

  /** Those that are gone, and those that run with no steps but this observer's. */
  private static final String UNFINISHED =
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
  record Redone(Claim claim, @Nullable NodeId published) {}

  private static final class Recorded {
    final Claim claim;

    /** The first one makes its row. */
    final List<Change> changes = new ArrayList<>();

    /** Each step and its node once, as in their table. */
    final Set<List<@Nullable Object>> steps = new HashSet<>();

    @Nullable NodeId published;
    boolean ended;

    Recorded(Claim claim) {
      this.claim = claim;
    }
  }

  /** Of a failover at one moment: all of it was committed by then. */
  private record Known(Redone redone, List<Change> changes, int steps, boolean ended) {}

  private final LeasedStatements statements;
  private final String observer;

  /** In the order in which they began. */
  private final Map<UUID, Recorded> recorded = new LinkedHashMap<>();

  FailoverRedo(LeasedStatements statements, String observer) {
    this.statements = statements;
    this.observer = observer;
  }

  // ---- what was recorded

  /** One has begun; this makes its row where that is gone, and nothing where another is there. */
  synchronized void began(Claim claim, String sql, @Nullable Object... values) {
    recorded.put(claim.id(), new Recorded(claim));
    went(claim, sql, values);
    if (recorded.size() > KEPT) {
      recorded.remove(recorded.keySet().iterator().next());
    }
  }

  /**
   * Whether it has begun here: where its record is gone, its order seems to wait again, and whoever
   * began anew would find the standbys cut.
   */
  synchronized boolean hasBegun(UUID failover) {
    return recorded.containsKey(failover);
  }

  void went(Claim claim, String sql, @Nullable Object... values) {
    note(claim, its -> its.changes.add(new Change(sql, Arrays.asList(values))));
  }

  /**
   * @param values the step and its node come first
   */
  synchronized void intended(Claim claim, String sql, @Nullable Object... values) {
    went(claim, sql, values);
    note(claim, its -> its.steps.add(Arrays.asList(values).subList(0, 2)));
  }

  void published(Claim claim, NodeId primary) {
    note(claim, its -> its.published = primary);
  }

  void ended(Claim claim) {
    note(claim, its -> its.ended = true);
  }

  /** Of one that another observer began nothing is kept: it knows more of it. */
  private synchronized void note(Claim claim, Consumer<Recorded> what) {
    Recorded its = recorded.get(claim.id());
    if (its != null) {
      what.accept(its);
    }
  }

  // ---- recording it again

  /** Those that are gone, and those that have ended and are recorded as running. */
  List<Redone> again(long token) throws LedgerException {
    return again(known(), token, false);
  }

  /**
   * That one, also where only steps are missing. Their order says who was chosen last: this is for
   * whoever is about to go on with it, since nobody else records any meanwhile.
   */
  List<Redone> again(Claim claim) throws LedgerException {
    Known one = known().get(claim.id());
    return one == null ? List.of() : again(Map.of(claim.id(), one), claim.token(), true);
  }

  private List<Redone> again(Map<UUID, Known> known, long token, boolean steps)
      throws LedgerException {
    Map<UUID, Row> unfinished = unfinished(known.keySet());
    List<Redone> again = new ArrayList<>();
    for (Known each : known.values()) {
      Claim claim = each.redone().claim();
      Row row = unfinished.get(claim.id());
      if (row != null && (row.gone() || each.ended() || (steps && row.steps() < each.steps()))) {
        List<Change> all = each.changes();
        if (statements.all(token, row.gone() ? all : all.subList(1, all.size()))) {
          again.add(each.redone());
        } else if (staysLost(row, token)) {
          forget(claim);
        }
      }
    }
    return again;
  }

  /**
   * Whether the cluster has gone on without it. A lease that went back too is renewed soon, and
   * another thread may have been quicker.
   */
  private boolean staysLost(Row row, long token) throws LedgerException {
    return statements.holds(token) && unfinished(Set.of(row.failover())).containsValue(row);
  }

  private Map<UUID, Row> unfinished(Set<UUID> known) throws LedgerException {
    Map<UUID, Row> rows = new LinkedHashMap<>();
    if (!known.isEmpty()) {
      Object ids = known.stream().map(UUID::toString).toArray(String[]::new);
      statements
          .read(
              UNFINISHED,
              row -> new Row(row.getObject(1, UUID.class), row.getBoolean(2), row.getInt(3)),
              ids,
              observer)
          .forEach(row -> rows.put(row.failover(), row));
    }
    return rows;
  }

  private synchronized Map<UUID, Known> known() {
    Map<UUID, Known> known = new LinkedHashMap<>();
    recorded.forEach((id, its) -> {
      Redone redone = new Redone(its.claim, its.published);
      known.put(id, new Known(redone, List.copyOf(its.changes), its.steps.size(), its.ended));
    });
    return known;
  }

  private synchronized void forget(Claim claim) {
    recorded.remove(claim.id());
  }
}
