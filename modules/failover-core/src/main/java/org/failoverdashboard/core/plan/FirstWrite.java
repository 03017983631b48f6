package org.failoverdashboard.core.plan;

import java.util.Collection;
import org.failoverdashboard.core.api.Step;
import org.failoverdashboard.core.domain.Losses;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Verifies that the new primary accepts writes.
 *
 * <p>If no synchronous standby can be available yet, as in a two-node cluster, the write is
 * verified locally and the failover continues. The former primary can rejoin as that standby only
 * after the new primary is published.
 */
final class FirstWrite {
  private final Claim claim;
  private final Servers servers;
  private final Ledger ledger;
  private final Mandate mandate;
  private final FailoverReport report;
  private final Patience patience;
  private boolean awaitsStandby;

  FirstWrite(
      Claim claim,
      Servers servers,
      Ledger ledger,
      Mandate mandate,
      FailoverReport report,
      Patience patience) {
    this.claim = claim;
    this.servers = servers;
    this.ledger = ledger;
    this.mandate = mandate;
    this.report = report;
    this.patience = patience;
  }

  /**
   * @param followers the standbys that are expected to stream soon
   * @throws ServerException if even a local write fails
   */
  void prove(Node primary, Collection<Node> followers)
      throws ServerException, LedgerException, InterruptedException {
    if (acknowledged(primary, followers)) {
      report.writable(primary);
      return;
    }
    switch (write(primary, false)) {
      case ACKNOWLEDGED -> report.writable(primary);
      case LOCAL -> {
        awaitsStandby = true;
        ledger.awaitsStandby(claim);
        report.awaitingStandby(primary);
      }
    }
  }

  /** Repeats the check after the standbys stream, and returns whether commits are acknowledged. */
  boolean proveAgain(Node primary, Collection<Node> streaming)
      throws LedgerException, InterruptedException {
    if (awaitsStandby && acknowledged(primary, streaming)) {
      awaitsStandby = false;
      report.writable(primary);
    }
    return !awaitsStandby;
  }

  private boolean acknowledged(Node primary, Collection<Node> followers)
      throws InterruptedException {
    if (!Losses.acknowledgeable(claim.electorate(), primary, followers)) {
      return false;
    }
    try {
      return write(primary, true) == Servers.Proof.ACKNOWLEDGED;
    } catch (ServerException waitedInVain) {
      return false;
    }
  }

  private Servers.Proof write(Node primary, boolean standbys)
      throws ServerException, InterruptedException {
    return mandate.take(
        Step.PROVE, primary, () -> servers.prove(primary, standbys, patience.prove()));
  }
}
