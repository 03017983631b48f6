package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.embedded.PortAllocator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The script of docs/operations/rejoin.md on Debian's servers; rejoin-trial.sh says what happens to
 * them.
 */
@Timeout(180)
@Tag("slow")
class RejoinScriptIT {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "debian, rewind",
    "debian, rewind14",
    "debian, copy",
    "plain, rewind",
    "plain, copy",
    "plain, namesake",
    "plain, removed"
  })
  void formerPrimaryRejoinsWithItsOwnSettings(String layout, String way) throws Exception {
    run(asPostgres("bash", directory + "/trial.sh", layout, way, port(), port()));
  }

  @Test
  void baseBackupReusesOriginalVolumes() throws Exception {
    assumeTrue(
        start(asPostgres("unshare", "--map-current-user", "--mount", "true")).waitFor() == 0,
        "needs user namespaces, for mounts of its own");

    run(asPostgres("bash", directory + "/trial.sh", "disks", "copy", port(), port()));
  }

  @BeforeEach
  void give() throws Exception {
    Files.copy(Path.of("../failover/src/main/bash/rejoin.sh"), directory.resolve("rejoin.sh"));
    Files.copy(Path.of("src/test/resources/rejoin-trial.sh"), directory.resolve("trial.sh"));
    if (isRoot()) {
      run(List.of("chown", "-R", "postgres", directory.toString()));
    }
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static List<String> asPostgres(String... command) {
    List<String> words = new ArrayList<>();
    if (isRoot()) {
      words.addAll(List.of("runuser", "-u", "postgres", "--"));
    }
    words.addAll(List.of(command));
    return words;
  }

  private static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  private static void run(List<String> words) throws IOException, InterruptedException {
    Process process = start(words);
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
  }

  private static Process start(List<String> words) throws IOException {
    return new ProcessBuilder(words).redirectErrorStream(true).start();
  }

  private static String port() {
    return Integer.toString(PortAllocator.shared().next());
  }
}
