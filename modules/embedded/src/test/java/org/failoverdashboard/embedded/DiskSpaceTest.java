package org.failoverdashboard.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskSpaceTest {
  @TempDir private Path directory;

  @Test
  void acceptsSmallSpaceRequirement() {
    assertThatCode(() -> DiskSpace.require(directory.resolve("not/yet/there"), 1, "A note"))
        .doesNotThrowAnyException();
    assertThat(DiskSpace.isFull(directory)).isFalse();
  }

  @Test
  void rejectsExcessiveSpaceRequirement() {
    Path dataDirectory = directory.resolve("data");

    assertThatThrownBy(() -> DiskSpace.require(dataDirectory, Long.MAX_VALUE / 2, "A library"))
        .isInstanceOf(EmbeddedServerException.class)
        .hasMessageStartingWith("A library needs about")
        .hasMessageContaining("the disk that holds " + dataDirectory + " has");
  }
}
