package org.failoverdashboard.web.start;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Inventory.InventoryChanged;
import org.jspecify.annotations.Nullable;

/**
 * Maintains a marker file from which {@code LibertyServer} selects the JVM tuning at the next
 * start. The JIT compilers must be chosen before the inventory can be read.
 */
@ApplicationScoped
class FleetSizeMarker {
  private static final Logger LOG = System.getLogger(FleetSizeMarker.class.getName());

  /** Without the second compiler so many take about half a core (docs/reference/performance.md). */
  static final int MAX_SMALL_FLEET = 50;

  private final Path markerFile;
  private final boolean tunedForSmall;

  /** The last value written to the file. It avoids a write on every inventory change. */
  private @Nullable Boolean lastSmallFleet;

  /** Liberty names its directory, and {@code small-fleet.options} says that it was read. */
  FleetSizeMarker() {
    this(System.getProperty("server.output.dir"), Boolean.getBoolean("failover.tuned.small"));
  }

  FleetSizeMarker(String directory, boolean tunedForSmall) {
    this.markerFile = Path.of(directory, "small-fleet");
    this.tunedForSmall = tunedForSmall;
  }

  synchronized void onInventoryChanged(@Observes InventoryChanged changed, Inventory inventory) {
    List<Cluster> clusters = inventory.clusters();
    updateMarker(
        clusters.stream().mapToInt(cluster -> cluster.nodes().size()).sum(),
        clusters.stream().anyMatch(cluster -> cluster.policy().enforcesLossLimit()));
  }

  /**
   * @param hasLeaseGate a gate decrypts all WAL, and only the second compiler uses the processor's
   *     instructions for that
   */
  void updateMarker(int servers, boolean hasLeaseGate) {
    boolean smallFleet = servers <= MAX_SMALL_FLEET && !hasLeaseGate;
    if (lastSmallFleet != null && lastSmallFleet == smallFleet) {
      return;
    }
    lastSmallFleet = smallFleet;
    if (tunedForSmall && !smallFleet) {
      LOG.log(
          Level.WARNING,
          "This instance is tuned for up to {0} servers without a loss limit, but {1}. Restart"
              + " it to reduce CPU usage. A restart has no effect if FAILOVER_TUNING is"
              + " small.",
          MAX_SMALL_FLEET,
          hasLeaseGate ? "a cluster has the goal bounded" : servers + " servers are monitored");
    }
    try {
      if (smallFleet) {
        Files.writeString(markerFile, "At most " + MAX_SMALL_FLEET + " servers are monitored.\n");
      } else {
        Files.deleteIfExists(markerFile);
      }
    } catch (IOException failure) {
      LOG.log(
          Level.WARNING,
          "Cannot record the fleet size. The next start may use the wrong JVM tuning.",
          failure);
    }
  }
}
