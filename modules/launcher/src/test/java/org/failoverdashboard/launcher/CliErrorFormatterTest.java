package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import org.junit.jupiter.api.Test;

final class CliErrorFormatterTest {
  @Test
  void printsUserFacingMessage() {
    assertThat(CliErrorFormatter.format(new LauncherException("End it first.")))
        .isEqualTo("End it first.");
  }

  @Test
  void includesIoFailureReason() {
    var failure = new UncheckedIOException("Cannot empty /data", new IOException("not yours"));

    assertThat(CliErrorFormatter.format(failure)).isEqualTo("Cannot empty /data: not yours");
  }

  @Test
  void suggestsRemedyForFullDisk() {
    var failure =
        new UncheckedIOException(
            "Cannot keep the secrets in /data", new IOException("No space left on device"));

    assertThat(CliErrorFormatter.format(failure))
        .startsWith("Cannot keep the secrets in /data")
        .endsWith("The disk is full: free about 1 GB and try again.");
  }

  @Test
  void detectsFullDiskInCauseChain() {
    var failure =
        new LauncherException(
            "Cannot use /data",
            new IOException("write", new IOException("No space left on device")));

    assertThat(CliErrorFormatter.format(failure)).contains("The disk is full");
  }

  @Test
  void explainsFileSystemErrors() {
    assertThat(CliErrorFormatter.describeCause(new AccessDeniedException("/data")))
        .contains("not have permission to write");
    assertThat(CliErrorFormatter.describeCause(new FileAlreadyExistsException("/data")))
        .contains("not a directory");
  }
}
