package org.failoverdashboard.failover.internal.observers;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.secrets.MissingSecretException;
import org.jspecify.annotations.Nullable;

/**
 * Asks for the lease, but for an observer that can sign in to no server: with another secret key
 * than the others, say, or without the files that hold the passwords. It sees no primary die and
 * can promote nobody, and would keep those from leading who can. Whoever lost them while it runs
 * goes on over the connections that it has; and where nobody else is, somebody has to tell of it.
 */
public final class Candidacy {
  private static final Logger LOG = System.getLogger(Candidacy.class.getName());

  private final Lease lease;
  private final Inventory inventory;
  private final BooleanSupplier needed;
  private boolean blind;

  /**
   * @param needed whether a server answers this observer all the same, or no other one runs
   */
  public Candidacy(Lease lease, Inventory inventory, BooleanSupplier needed) {
    this.lease = lease;
    this.inventory = inventory;
    this.needed = needed;
  }

  /** Either way something is written: the control database took it. */
  public void renew() throws SQLException {
    String why = whyBlind();
    if (why == null) {
      lease.renew();
    } else {
      lease.release();
    }
    if (why != null && !blind) {
      LOG.log(
          Level.ERROR,
          "This observer can sign in to no server, and leaves it to others to lead: {0}",
          why);
    }
    blind = why != null;
  }

  /** Null as soon as one password is to be had, and where no node is declared. */
  private @Nullable String whyBlind() {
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
