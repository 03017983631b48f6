package org.failoverdashboard.launcher.add;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.TestEnvironment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabasePasswordReaderTest {
  @TempDir private Path directory;

  private static String read(Path file) {
    return DatabasePasswordReader.read(file.toString(), TestEnvironment.defaultContext());
  }

  @Test
  void readsPasswordFromFirstLine() throws IOException {
    assertThat(read(Files.writeString(directory.resolve("one"), "s3 cret\n"))).isEqualTo("s3 cret");
  }

  @Test
  void rejectsEmptyOrMissingFile() throws IOException {
    Path emptyFile = Files.createFile(directory.resolve("empty"));

    assertThatThrownBy(() -> read(emptyFile))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("no password");
    assertThatThrownBy(() -> read(directory.resolve("missing")))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("Check that the file exists");
  }
}
