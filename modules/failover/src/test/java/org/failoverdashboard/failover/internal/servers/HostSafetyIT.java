package org.failoverdashboard.failover.internal.servers;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs rejoin.sh where it could lose data or files. safety-trial.sh has the scenarios. */
@Timeout(600)
@Tag("host-safety")
class HostSafetyIT {
  @TempDir private Path directory;

  @Test
  @Tag("smoke")
  void rejoinKeepsTheDataOfAStandbyThatIsAhead() throws Exception {
    rejoinDoesNotDamageTheHost("standby_ahead");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "standby_overtaken_on_mount_point",
        "wrong_direction",
        "owner_functions",
        "own_files",
        "new_host_gets_no_key",
        "examines_first",
        "hanging_archiver",
        "interrupted_rewind",
        "interrupted_copy"
      })
  void rejoinDoesNotDamageTheHost(String scenario) throws Exception {
    Files.copy(Path.of(Scripts.REJOIN), directory.resolve("rejoin.sh"));
    Path trial =
        Files.copy(Path.of("src/test/resources/safety-trial.sh"), directory.resolve("trial.sh"));
    Scripts.run(List.of("chown", "-R", "postgres", directory.toString()));

    Scripts.run(
        List.of("bash", trial.toString(), scenario, Scripts.freePort(), Scripts.freePort()));
  }
}
