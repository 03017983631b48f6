package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sets up and releases a cluster with the goal bounded, while its gate is connected. */
@Tag("setup")
@Tag("fault")
@Timeout(600)
final class LossLimitSetupIT {
  private static final String SETUP =
      "setup 10.77.0.1 --name billing --regions 10.77.0.1=dc1,10.77.0.2=dc1,10.77.0.3=dc2"
          + " --on-no-standby continue --restart off --yes --durability bounded";
  private static final String GATE_LIMIT_SQL =
      "SELECT split_part(application_name, ' ', 3) FROM pg_stat_replication"
          + " WHERE application_name ~ '^failover-dashboard: gate ' AND sync_state = 'quorum'";

  @TempDir private Path directory;
  private DebianHosts hosts;

  @Test
  void setupAndReleaseDoNotTakeTheGateForAStandby() throws IOException {
    assertThat(DebianHosts.isSupported()).as("only root can create the hosts").isTrue();
    try (DebianHosts startedHosts = DebianHosts.start(directory, Programs.REPOSITORY)) {
      hosts = startedHosts;
      hosts.awaitReady();
      hosts.start("./failover start", "FAILOVER_INSTANCE_REGION=dc1");

      assertThat(runCli(SETUP + " --max-loss-bytes 4194304"))
          .contains("only if it lacks more than 4.0 MB", "The loss of dc1 loses at most 4.0 MB");
      hosts.awaitRow(1, GATE_LIMIT_SQL, "4194304");
      assertThat(runCli(SETUP)).contains("Nothing to change.");
      runCli(SETUP + " --max-loss-bytes 1048576");
      hosts.awaitRow(1, GATE_LIMIT_SQL, "1048576");
      assertThat(runCli("release billing billing-3 --dry-run"))
          .contains("Set synchronous_goal to node and max_loss_bytes to 0");

      runCli("release billing --yes");

      assertThat(hosts.psql(1, "SELECT rolname FROM pg_roles; SHOW synchronous_standby_names;"))
          .doesNotContain("failover");
      hosts.awaitRow(1, "SELECT count(*) FROM pg_stat_replication", "2");
      hosts.psql(1, "CREATE TABLE after_release ();");
    }
  }

  private String runCli(String arguments) throws IOException {
    DebianHosts.Said result = hosts.runCli("./failover " + arguments, "");
    assertThat(result.status()).as("%s%n%s", arguments, result.text()).isZero();
    return result.text();
  }
}
