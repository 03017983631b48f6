package org.failoverdashboard.web.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FleetSizeMarkerTest {
  @TempDir private Path directory;

  @Test
  void theNextStartIsToldWhetherTheFleetIsSmall() {
    Path told = directory.resolve("small-fleet");
    FleetSizeMarker size = new FleetSizeMarker(directory.toString(), true);

    size.counted(FleetSizeMarker.MOST_SMALL);
    assertThat(told).exists();
    size.counted(FleetSizeMarker.MOST_SMALL + 1);
    assertThat(told).doesNotExist();
    size.counted(3);
    assertThat(told).exists();
  }

  @Test
  void whatAnEarlierRunLeftIsTakenBack() {
    new FleetSizeMarker(directory.toString(), true).counted(3);

    new FleetSizeMarker(directory.toString(), true).counted(1_000);

    assertThat(directory).isEmptyDirectory();
  }

  /** Whoever changed the inventory, a failover perhaps, goes on. */
  @Test
  void aFileThatCannotBeWrittenStopsNobody() {
    FleetSizeMarker size = new FleetSizeMarker(directory.resolve("gone").toString(), true);

    assertThatCode(() -> size.counted(3)).doesNotThrowAnyException();
  }
}
