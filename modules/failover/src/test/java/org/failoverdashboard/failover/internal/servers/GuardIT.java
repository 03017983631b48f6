package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.failover.internal.servers.Scripts.freePort;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the guard of the host script on real servers. The scenarios are in guard-trial.sh. */
@Timeout(120)
@Tag("rejoin")
class GuardIT {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "restores_its_settings",
        "replaced_primary_starts_fenced",
        "missing_standby_delays_an_asynchronous_primary",
        "synchronous_primary_needs_one_listed_standby",
        "returning_site_waits_for_a_standby_that_needs_approval",
        "isolated_primary_ends_waiting_commits",
        "running_primary_is_fenced_once_its_standbys_have_left",
        "keeps_other_fences"
      })
  @Tag("smoke")
  void guardWorksWithoutAnInstance(String scenario) throws Exception {
    Files.copy(Path.of(Scripts.REJOIN), directory.resolve("rejoin.sh"));
    Path trial =
        Files.copy(Path.of("src/test/resources/guard-trial.sh"), directory.resolve("trial.sh"));
    List<String> command = new ArrayList<>();
    if (System.getProperty("user.name").equals("root")) {
      Scripts.run(List.of("chown", "-R", "postgres", directory.toString()));
      command.addAll(List.of("runuser", "-u", "postgres", "--"));
    }
    command.addAll(List.of("bash", trial.toString(), scenario, freePort(), freePort(), freePort()));

    Scripts.run(command);
  }
}
