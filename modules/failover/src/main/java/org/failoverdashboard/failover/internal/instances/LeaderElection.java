package org.failoverdashboard.failover.internal.instances;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.sharing.PeerViews;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Competes for the leader lease, unless this instance has no usable database password, for example
 * because its secret key is wrong. Such an instance could not fail over and would block those that
 * can. It still competes if it has open connections or is the only instance. It also leaves the
 * lease to the others while the servers admit only them, as after it has joined a group.
 */
public final class LeaderElection {
  private static final Logger LOG = System.getLogger(LeaderElection.class.getName());

  private final LeaderLease lease;
  private final Inventory inventory;
  private final BooleanSupplier leaseNeeded;
  private final BooleanSupplier lockedOut;
  private boolean ineligible;
  private volatile boolean resigned;

  /**
   * @param leaseNeeded whether a server still responds to this instance, or no other instance runs
   */
  public LeaderElection(
      LeaderLease lease,
      Inventory inventory,
      BooleanSupplier leaseNeeded,
      BooleanSupplier lockedOut) {
    this.lockedOut = lockedOut;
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

  /**
   * Whether servers reject this instance and none responds to it, while another instance can log
   * in.
   */
  public static boolean isLockedOut(List<ClusterObserved> clusters, PeerViews peers) {
    Supplier<Stream<NodeObservations>> nodes =
        () -> clusters.stream().flatMap(it -> it.observations().nodes().stream());
    return nodes.get().noneMatch(it -> it.current().isPresent())
        && nodes
            .get()
            .flatMap(it -> it.failure().stream())
            .anyMatch(it -> it.kind() == FailureKind.AUTHENTICATION)
        && peers.all().stream()
            .anyMatch(it ->
                it.diagnosis() != Diagnosis.Kind.UNKNOWN
                    && it.unusable().stream()
                        .noneMatch(node ->
                            node.kind() == FailureKind.AUTHENTICATION
                                || node.kind() == FailureKind.NO_PASSWORD));
  }

  /** Makes every later renewal release the lease. */
  public void resign() {
    resigned = true;
  }

  /** Returns why no password is usable; null if this instance may lead. */
  private @Nullable String ineligibleReason() {
    if (lockedOut.getAsBoolean()) {
      return "the servers reject its login. Admit it with failover setup.";
    }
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
