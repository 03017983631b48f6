package org.failoverdashboard.web.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FleetSizeMarkerTest {
  @TempDir private Path directory;

  @Test
  void markerFileRecordsWhetherFleetIsSmall() {
    Path marker = directory.resolve("small-fleet");
    FleetSizeMarker size = new FleetSizeMarker(directory.toString(), true);

    size.updateMarker(FleetSizeMarker.MAX_SMALL_FLEET, false);
    assertThat(marker).exists();
    size.updateMarker(FleetSizeMarker.MAX_SMALL_FLEET + 1, false);
    assertThat(marker).doesNotExist();
    size.updateMarker(3, false);
    assertThat(marker).exists();
  }

  @Test
  void leaseGateNeedsTheLargeTuning() {
    FleetSizeMarker size = new FleetSizeMarker(directory.toString(), true);
    size.updateMarker(3, false);

    size.updateMarker(3, true);

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void removesStaleMarkerOfEarlierRun() {
    new FleetSizeMarker(directory.toString(), true).updateMarker(3, false);

    new FleetSizeMarker(directory.toString(), true).updateMarker(1_000, false);

    assertThat(directory).isEmptyDirectory();
  }

  /** The caller that changed the inventory, possibly a failover, must be able to continue. */
  @Test
  void unwritableMarkerIsIgnored() {
    FleetSizeMarker size = new FleetSizeMarker(directory.resolve("gone").toString(), true);

    assertThatCode(() -> size.updateMarker(3, false)).doesNotThrowAnyException();
  }
}
