package org.failoverdashboard.core.supervise.fleet;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.supervise.Records;
import org.failoverdashboard.core.supervise.incidents.ToldIncident;
import org.failoverdashboard.core.supervise.orders.PlacedOrder;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Reads from the records what has ended, and hands out what an earlier leader left unfinished. */
public final class Handover {
  /** The supervisions of the clusters. */
  public interface Heirs {
    /** A failover is recorded as running. */
    void carryOn(ClusterId cluster, Claim claim);

    /** An incident was told and has not ended. */
    void inherit(ClusterId cluster, ToldIncident incident);
  }

  private final Records records;
  private final Leadership leadership;
  private final Situation situation;

  public Handover(Records records, Leadership leadership, Situation situation) {
    this.records = records;
    this.leadership = leadership;
    this.situation = situation;
  }

  /**
   * Done every second or so.
   *
   * @param supervised is given what was left by an observer that led before
   */
  public void read(Heirs supervised) throws LedgerException {
    records.sinceLast().forEach(situation::lastFailoverEnded);
    situation.listen();
    long token = leadership.token();
    // Before the records are read: one that is claimed while they are is missing from them.
    Set<ClusterId> begun = situation.failoversBegun();
    if (!leadership.leading()) {
      situation.promoting(records.promoting());
      if (!begun.isEmpty()) {
        forgetEnded(begun, records.failingOver());
      }
      return;
    }
    situation.promoting(Map.of());
    List<Claim> running = records.running(token);
    forgetEnded(begun, running.stream().map(claim -> claim.electorate().cluster().id()).toList());
    for (Claim claim : running) {
      supervised.carryOn(claim.electorate().cluster().id(), claim);
    }
    for (ToldIncident incident : records.open()) {
      supervised.inherit(incident.cluster(), incident);
    }
  }

  /**
   * What this observer began may have been ended by the one that led next, or by a record of its
   * own whose answer got lost.
   */
  private void forgetEnded(Set<ClusterId> begun, Collection<ClusterId> running) {
    begun.stream().filter(cluster -> !running.contains(cluster)).forEach(situation::failoverEnded);
  }

  /**
   * Done every second or so, and at once when somebody orders something here.
   *
   * @param supervised is given each order that waits, to carry it out
   */
  public void orders(BiConsumer<ClusterId, PlacedOrder> supervised) throws LedgerException {
    if (!leadership.leading()) {
      return;
    }
    for (PlacedOrder ordered : records.ordered()) {
      supervised.accept(ordered.cluster(), ordered);
    }
  }
}
