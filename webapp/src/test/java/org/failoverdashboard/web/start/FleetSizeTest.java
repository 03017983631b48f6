package org.failoverdashboard.web.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FleetSizeTest {
  @TempDir private Path directory;

  @Test
  void theNextStartIsToldWhetherTheFleetIsSmall() {
    Path told = directory.resolve("small-fleet");
    FleetSize size = new FleetSize(directory.toString(), true);

    size.counted(FleetSize.MOST_SMALL);
    assertThat(told).exists();
    size.counted(FleetSize.MOST_SMALL + 1);
    assertThat(told).doesNotExist();
    size.counted(3);
    assertThat(told).exists();
  }

  @Test
  void whatAnEarlierRunLeftIsTakenBack() {
    new FleetSize(directory.toString(), true).counted(3);

    new FleetSize(directory.toString(), true).counted(1_000);

    assertThat(directory).isEmptyDirectory();
  }

  /** Whoever changed the inventory, a failover perhaps, goes on. */
  @Test
  void aFileThatCannotBeWrittenStopsNobody() {
    FleetSize size = new FleetSize(directory.resolve("gone").toString(), true);

    assertThatCode(() -> size.counted(3)).doesNotThrowAnyException();
  }
}
