package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.system.PatroniDeployment.DASHBOARD_PROTECTS;
import static org.failoverdashboard.web.system.PatroniDeployment.PATRONI_PROTECTS;
import static org.failoverdashboard.web.system.PatroniDeployment.RELEASE;
import static org.failoverdashboard.web.system.PatroniDeployment.SETUP;
import static org.failoverdashboard.web.system.PatroniDeployment.TAKE_OVER;
import static org.failoverdashboard.web.system.PatroniDeployment.UNPROTECTED;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Interrupts both directions of a move at each step, and then repeats or undoes it. */
@Timeout(value = 25, unit = TimeUnit.MINUTES)
@Tag("migration")
@Tag("fault")
final class PatroniInterruptionIT {
  /** PatroniMigrationIT covers the wait for the routing, which would slow each repetition. */
  private static final String QUICK_TAKE_OVER = TAKE_OVER + " --no-routing-check";

  @TempDir private Path directory;
  private PatroniDeployment deployment;

  @Test
  void everyStepCanBeRepeatedOrUndone() throws IOException {
    try (PatroniDeployment started = new PatroniDeployment(directory, "debian")) {
      deployment = started;
      started.start();
      List<String> startTimes = started.startTimes();

      kill(QUICK_TAKE_OVER, "Configure db2", "Monitor ", "Print haproxy.cfg");
      started.routeThroughDashboard();
      assertThat(started.run(0, SETUP + " --dry-run")).contains(PATRONI_PROTECTS);
      kill(QUICK_TAKE_OVER, "Pause Patroni", "Stop Patroni on db1");
      assertThat(terminate(QUICK_TAKE_OVER, "Stop Patroni on db2")).contains(UNPROTECTED);

      // Undoes the takeover, except for the routing.
      assertThat(started.run(3, RELEASE + " --routing-timeout 0"))
          .contains("still ask Failover Dashboard")
          .endsWith(PATRONI_PROTECTS + "\n");
      started.assertUndisturbed();

      kill(
          QUICK_TAKE_OVER,
          "Stop Patroni on db3",
          "Configure db2",
          "Record the SSH",
          "Make commits wait",
          "Set the policy",
          "Record the takeover");
      assertThat(started.takeOver()).contains(DASHBOARD_PROTECTS);
      started.assertUndisturbed();

      kill(RELEASE, "Pause billing", "Start the paused Patroni on db1");
      assertThat(terminate(RELEASE, "Let Patroni choose")).contains(UNPROTECTED);
      // Undoes the hand-back.
      assertThat(started.takeOver()).contains(DASHBOARD_PROTECTS);
      started.assertUndisturbed();

      started.reconnectClient();
      kill(RELEASE, "Start the paused Patroni on db3", "Resume Patroni", "Wait until the clients");
      started.routeThroughPatroni();
      kill(RELEASE, "Undo setup on db2", "Undo setup on db1");
      assertThat(started.handBack()).contains(PATRONI_PROTECTS, "Done.");
      started.assertUndisturbed();
      assertThat(started.startTimes()).isEqualTo(startTimes);
      assertThat(started.run(0, "list")).doesNotContain("billing");
    }
  }

  /** Runs the command once for each step, and kills it shortly after that step has begun. */
  private void kill(String command, String... steps) throws IOException {
    for (String step : steps) {
      signal(command, step, "KILL");
    }
  }

  /** Sends SIGTERM, which the JVM handles like Ctrl-C, and returns the last line of output. */
  private String terminate(String command, String step) throws IOException {
    return signal(command, step, "TERM").lines().toList().getLast();
  }

  private String signal(String command, String step, String signal) throws IOException {
    DebianHosts.Said result =
        deployment.hosts.runCli(
            "./failover " + command,
            "==> " + step,
            process ->
                new ProcessBuilder("pkill", "-" + signal, "-P", Long.toString(process.pid()))
                    .start()
                    .onExit()
                    .join());
    assertThat(result.text()).contains("==> " + step);
    assertThat(result.status()).as(result.text()).isGreaterThan(3);
    return result.text();
  }
}
