package org.failoverdashboard.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class PostgresFailuresTest {
  private static final PostgresSettings SETTINGS =
      PostgresSettings.of("control", Path.of("data"), 5432, "secret");

  /** Both say "No space left on device". */
  @Test
  void distinguishesSharedMemoryErrorFromFullDisk() {
    EmbeddedServerException sharedMemoryFailure =
        failure("Failed system call was shmget(key=1, size=56, 03600): No space left on device");
    assertThat(sharedMemoryFailure)
        .hasMessageContaining("shared memory")
        .hasMessageContaining("ipcrm");

    assertThat(failure("could not extend file: No space left on device"))
        .hasMessageContaining("is full");
  }

  private static EmbeddedServerException failure(String message) {
    return PostgresFailures.translate("Cannot start it", SETTINGS, new IOException(message));
  }
}
