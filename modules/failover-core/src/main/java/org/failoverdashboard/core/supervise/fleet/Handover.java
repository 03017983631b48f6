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

/**
 * Reads unfinished failovers, open incidents and pending operations from the control database, and
 * passes them to the supervisors.
 */
public final class Handover {
  /** Receives the unfinished work. */
  public interface Heirs {
    /** A failover is recorded as running. */
    void carryOn(ClusterId cluster, Claim claim);

    /** Receives an open incident. */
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

  /** Reads the unfinished work. Called about once a second. */
  public void read(Heirs supervised) throws LedgerException {
    records.sinceLast().forEach(situation::lastFailoverEnded);
    situation.listen();
    long token = leadership.token();
    // Copy first: a failover that is claimed during the read is missing from its result.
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

  /** Drops failovers that another instance ended, or whose end was committed without a response. */
  private void forgetEnded(Set<ClusterId> begun, Collection<ClusterId> running) {
    begun.stream().filter(cluster -> !running.contains(cluster)).forEach(situation::failoverEnded);
  }

  /** Dispatches the pending operations. Called once a second, and after each local request. */
  public void orders(BiConsumer<ClusterId, PlacedOrder> supervised) throws LedgerException {
    if (!leadership.leading()) {
      return;
    }
    for (PlacedOrder ordered : records.ordered()) {
      supervised.accept(ordered.cluster(), ordered);
    }
  }
}
