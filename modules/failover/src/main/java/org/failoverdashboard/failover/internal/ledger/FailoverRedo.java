package org.failoverdashboard.failover.internal.ledger;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.failover.internal.ledger.LeasedStatements.Change;
import org.jspecify.annotations.Nullable;

/**
 * What this observer recorded of its failovers, to record it again: a control database that is
 * replicated asynchronously may fail over without its last second (PostgreSQL manual, 26.2.8
 * "Synchronous Replication"), and with that would go what the standbys streamed from that are cut.
 */
final class FailoverRedo {
  /** Who finds more of them gone has other worries. */
  private static final int KEPT = 100;

  private static final String GONE =
      """
      select known from unnest(?::text[]::uuid[]) known
      where not exists (select from failover where id = known)
      """;

  private final LeasedStatements statements;

  private record Recorded(Claim claim, List<Change> changes) {}

  /** In the order in which they began. */
  private final Map<UUID, Recorded> recorded = new LinkedHashMap<>();

  FailoverRedo(LeasedStatements statements) {
    this.statements = statements;
  }

  /** One has begun; this makes its row where that is gone, and nothing where another is there. */
  synchronized void began(Claim claim, String sql, @Nullable Object... values) {
    List<Change> changes = new ArrayList<>(List.of(new Change(sql, Arrays.asList(values))));
    recorded.put(claim.id(), new Recorded(claim, changes));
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

  /** Of one that another observer began nothing is kept: it knows more of it. */
  synchronized void went(Claim claim, String sql, @Nullable Object... values) {
    Recorded before = recorded.get(claim.id());
    if (before != null) {
      before.changes().add(new Change(sql, Arrays.asList(values)));
    }
  }

  /** Returns those that were gone, and are recorded again. */
  List<Claim> again(long token) throws LedgerException {
    List<Recorded> known = known();
    if (known.isEmpty()) {
      return List.of();
    }
    Object ids = known.stream().map(each -> each.claim().id().toString()).toArray(String[]::new);
    List<UUID> gone = statements.read(GONE, row -> row.getObject(1, UUID.class), ids);
    List<Claim> again = new ArrayList<>();
    for (Recorded each : known) {
      if (gone.contains(each.claim().id())) {
        if (statements.all(token, each.changes())) {
          again.add(each.claim());
        } else {
          forget(each.claim());
        }
      }
    }
    return again;
  }

  private synchronized List<Recorded> known() {
    return recorded.values().stream()
        .map(each -> new Recorded(each.claim(), List.copyOf(each.changes())))
        .toList();
  }

  private synchronized void forget(Claim claim) {
    recorded.remove(claim.id());
  }
}
