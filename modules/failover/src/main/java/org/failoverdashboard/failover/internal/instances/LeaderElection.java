package org.failoverdashboard.failover.internal.instances;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Competes for the leader lease, unless this instance has no usable database password, for example
 * because its secret key is wrong. Such an instance could not fail over and would block those that
 * can. It still competes if it has open connections or is the only instance.
 */
public final class LeaderElection {
  private static final Logger LOG = System.getLogger(LeaderElection.class.getName());

  private final LeaderLease lease;
  private final Inventory inventory;
  private final BooleanSupplier leaseNeeded;
  private boolean ineligible;
  private volatile boolean resigned;

  /**
   * @param leaseNeeded whether a server still responds to this instance, or no other instance runs
   */
  public LeaderElection(LeaderLease lease, Inventory inventory, BooleanSupplier leaseNeeded) {
    this.lease = lease;
    this.inventory = inventory;
    this.leaseNeeded = leaseNeeded;
  }

  /**
   * Renews or releases the lease. Either is a write, which proves the control database writable.
   */
  public void renew() throws SQLException {
    if (resigned) {
      lease.release();
      return;
    }
    String reason = ineligibleReason();
    if (reason == null) {
      lease.renew();
    } else {
      lease.release();
    }
    if (reason != null && !ineligible) {
      LOG.log(
          Level.ERROR,
          "This instance will not become the leader, because it has no usable database"
              + " password: {0}",
          reason);
    }
    ineligible = reason != null;
  }

  /** Makes every later renewal release the lease. */
  public void resign() {
    resigned = true;
  }

  /** Returns why no password is usable; null if this instance may lead. */
  private @Nullable String ineligibleReason() {
    String reason = null;
    for (Node node : inventory.clusters().stream().flatMap(it -> it.nodes().stream()).toList()) {
      try {
        var _ = inventory.credentials(node.id());
        return null;
      } catch (MissingSecretException missing) {
        reason = missing.getMessage();
      }
    }
    return reason == null || leaseNeeded.getAsBoolean() ? null : reason;
  }
}
