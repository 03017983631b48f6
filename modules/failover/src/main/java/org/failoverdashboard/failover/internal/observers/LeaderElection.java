package org.failoverdashboard.failover.internal.observers;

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
  private final BooleanSupplier needed;
  private boolean blind;
  private volatile boolean resigned;

  /**
   * @param needed whether a server still responds to this instance, or no other instance runs
   */
  public LeaderElection(LeaderLease lease, Inventory inventory, BooleanSupplier needed) {
    this.lease = lease;
    this.inventory = inventory;
    this.needed = needed;
  }

  /**
   * Renews or releases the lease. Either is a write, which proves the control database writable.
   */
  public void renew() throws SQLException {
    if (resigned) {
      lease.release();
      return;
    }
    String why = ineligibleReason();
    if (why == null) {
      lease.renew();
    } else {
      lease.release();
    }
    if (why != null && !blind) {
      LOG.log(
          Level.ERROR,
          "This instance will not become the leader, because it has no usable database"
              + " password: {0}",
          why);
    }
    blind = why != null;
  }

  /** Makes every later renewal release the lease. */
  public void resign() {
    resigned = true;
  }

  /** Returns why no password is usable; null if this instance may lead. */
  private @Nullable String ineligibleReason() {
    String why = null;
    for (Node node : inventory.clusters().stream().flatMap(it -> it.nodes().stream()).toList()) {
      try {
        var _ = inventory.credentials(node.id());
        return null;
      } catch (MissingSecretException missing) {
        why = missing.getMessage();
      }
    }
    return why == null || needed.getAsBoolean() ? null : why;
  }
}
