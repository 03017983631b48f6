package org.failoverdashboard.embedded;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlatformTest {
  private @TempDir Path parent;

  @BeforeEach
  void assumeRoot() {
    assumeTrue(Platform.uid() == 0, "Only root can make a directory of another user");
  }

  /** The service whose directory it is would not start any more. */
  @Test
  void refusesToRunAsRootInServiceUsersDirectory() throws IOException {
    Path serviceDirectory = directoryOwnedBy(1, "service");
    String owner = Files.getOwner(serviceDirectory).getName();

    assertThatThrownBy(() -> Platform.refuseRoot(serviceDirectory, true))
        .isInstanceOf(EmbeddedServerException.class)
        .hasMessageContainingAll(
            serviceDirectory + " belongs to the user " + owner, "sudo -u " + owner);
  }

  @Test
  void allowsRootInDirectoryPreviouslyUsedByRoot() throws IOException {
    Path volume = directoryOwnedBy(1, "volume");
    assertThatCode(() -> Platform.refuseRoot(volume, false))
        .as("in a container")
        .doesNotThrowAnyException();
    Path unknownUserDirectory = directoryOwnedBy(54_321, "nameless");
    assertThatCode(() -> Platform.refuseRoot(unknownUserDirectory, true))
        .doesNotThrowAnyException();
    Files.createDirectory(volume.resolve("liberty"));
    assertThatCode(() -> Platform.refuseRoot(volume, true))
        .as("root has run it there before")
        .doesNotThrowAnyException();
  }

  private Path directoryOwnedBy(int uid, String name) throws IOException {
    Path directory = Files.createDirectory(parent.resolve(name));
    Files.setAttribute(directory, "unix:uid", uid);
    return directory;
  }
}
