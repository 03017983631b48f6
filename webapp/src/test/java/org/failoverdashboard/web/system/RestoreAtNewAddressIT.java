package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual to restore the dashboard at an address that pg_hba.conf does not admit. */
@Tag("setup")
@Tag("fault")
@Timeout(900)
final class RestoreAtNewAddressIT {
  private static final String REGION = "FAILOVER_INSTANCE_REGION=dc1";
  private static final String STREAMING_SQL =
      "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'";

  @TempDir private Path directory;
  private DebianHosts hosts;

  @Test
  void setupAdmitsTheNewAddressAlthoughThePrimaryHasChanged() throws IOException {
    assertThat(DebianHosts.isSupported()).as("only root can create the hosts").isTrue();
    try (DebianHosts startedHosts = DebianHosts.start(directory, Programs.REPOSITORY)) {
      hosts = startedHosts;
      hosts.awaitReady();
      Process original = hosts.start("./failover start", REGION);
      runCli(0, "setup 10.77.0.1 --name billing --region dc1 --durability node --restart on --yes");
      Path backup = directory.resolve("failover.backup");
      runCli(0, "backup " + backup);
      hosts.awaitOutput(
          "./failover switchover billing --target billing-2 --reason test --yes",
          "",
          "Status: completed");
      hosts.awaitRow(2, STREAMING_SQL, "2");
      original.children().forEach(ProcessHandle::destroy);
      original.onExit().join();

      moveToNewHost();
      assertThat(runCli(0, "restore " + backup)).contains("failover setup HOST");
      hosts.start("./failover start", REGION);
      assertThat(runCli(3, "setup 10.77.0.1 --yes"))
          .contains("billing-2 is the primary, but the inventory records another", "10.77.0.253")
          .doesNotContain("cannot log in");
      runCli(0, "resume billing --reason restored");

      hosts.awaitOutput("./failover events billing", "", "cluster.primary_adopted");
      assertThat(runCli(0, "setup 10.77.0.1 --yes")).contains("Nothing to change.");
      hosts.psql(2, "CREATE TABLE invoice AS SELECT 1 AS id;");
      hosts.asRoot(2, "pkill -KILL -u postgres");
      hosts.awaitRow(hosts.awaitPrimary(1, 3), "SELECT count(*) FROM invoice", "1");
    }
  }

  /** Keeps only the encryption key. */
  private void moveToNewHost() throws IOException {
    Path data = directory.resolve("home/.failover-dashboard");
    Path lost = Files.move(data, directory.resolve("lost"));
    Files.copy(
        lost.resolve("secrets.properties"),
        Files.createDirectory(data).resolve("secrets.properties"));
    DebianHosts.Said moved =
        hosts.onApplicationHost(
            "ip address del 10.77.0.254/24 dev fleet; ip address add 10.77.0.253/24 dev fleet");
    assertThat(moved.status()).as(moved.text()).isZero();
  }

  private String runCli(int expectedStatus, String arguments) throws IOException {
    DebianHosts.Said result = hosts.runCli("./failover " + arguments, "");
    assertThat(result.status()).as("%s%n%s", arguments, result.text()).isEqualTo(expectedStatus);
    return result.text();
  }
}
