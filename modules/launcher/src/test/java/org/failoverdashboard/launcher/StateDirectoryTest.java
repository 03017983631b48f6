package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateDirectoryTest {
  @TempDir private Path parent;

  /** The process may have write access only to the given directory. */
  @Test
  void writesNothingOutsideDirectory() throws IOException {
    Path directory = Files.createDirectory(parent.resolve("given"));

    StateDirectory.lock(directory, "The program");

    assertThat(parent.toFile().list()).containsExactly("given");
  }

  @Test
  void unusableDirectoryErrorSuggestsFix() throws IOException {
    Path file = Files.createFile(parent.resolve("file"));

    assertThatThrownBy(() -> StateDirectory.lock(file.resolve("data"), "The program"))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("sudo install -d -o");
  }
}
