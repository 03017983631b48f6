package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Protects clusters of the oldest supported PostgreSQL versions. The first host also imitates the
 * programs of the newest distributions.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("versions")
@Tag("fault")
final class OlderVersionsIT {
  private static final String STREAMING_SQL =
      "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'";

  /** OpenSSH 10.4 prints mixed case. Without -d or -f, uutils flushes every file system. */
  private static final String NEWER_PROGRAMS =
      """
      echo 'AuthorizedKeysFile .ssh/custom_keys .ssh/authorized_keys' >/etc/ssh/sshd_config.d/keys.conf
      pkill -HUP -ox sshd
      install /dev/stdin /usr/local/bin/sshd <<'END'
      #!/bin/sh
      /usr/sbin/sshd "$@" | sed 's/^authorizedkeysfile/AuthorizedKeysFile/'
      END
      install /dev/stdin /usr/local/bin/sync <<'END'
      #!/bin/sh
      [ "$1" != --version ] || exec echo 'sync (uutils coreutils) 0.8.0'
      echo "$1" >>/var/log/postgresql/sync-$(id -un)
      exec /usr/bin/sync "$@"
      END
      """;

  @TempDir private Path directory;

  @Test
  @Tag("smoke")
  void protectsPostgres13() throws IOException {
    failOverAndRewindFormerPrimary(13);
  }

  @Test
  void protectsPostgres14() throws IOException {
    failOverAndRewindFormerPrimary(14);
  }

  private void failOverAndRewindFormerPrimary(int version) throws IOException {
    try (DebianHosts hosts = startHosts(version)) {
      hosts.awaitReady();
      assertThat(hosts.psql(1, "SHOW server_version;")).startsWith(version + ".");
      hosts.asRoot(1, NEWER_PROGRAMS);
      hosts.start("./failover start", "FAILOVER_INSTANCE_REGION=eu-north-1");
      protect(hosts);
      assertThat(hosts.asRoot(1, "cat ~postgres/.ssh/custom_keys; rm /var/log/postgresql/sync-*"))
          .contains("failover-host");

      hosts.psql(1, "CREATE TABLE invoice AS SELECT generate_series(1, 100000) AS id;");
      // The first host keeps running alone, and writes a row that no standby confirms.
      hosts.asRoot(1, "ip link set eth0 down");
      hosts.psql(1, "SET synchronous_commit = local; INSERT INTO invoice VALUES (-1);");
      hosts.asRoot(1, "pkill -KILL -u postgres");
      int primary = hosts.awaitPrimary(2, 3);
      hosts.awaitRow(primary, STREAMING_SQL, "1");
      hosts.psql(primary, "INSERT INTO invoice VALUES (0);");
      hosts.asRoot(1, "ip link set eth0 up");
      hosts.awaitRow(primary, STREAMING_SQL, "2");
      hosts.awaitOutput(
          "./failover switchover billing --target billing-1 --reason test --yes",
          "",
          "Status: completed");
      hosts.awaitRow(1, STREAMING_SQL, "2");

      for (int host = 1; host <= 3; host++) {
        hosts.awaitRow(host, "SELECT count(*), min(id) FROM invoice", "100001|0");
        assertThat(hosts.asRoot(host, "ls /var/lib/postgresql/*/")).doesNotContain(".old");
      }
      assertThat(hosts.asRoot(1, "cat /var/log/postgresql/sync-*").lines())
          .isNotEmpty()
          .isSubsetOf("-d", "-f");
    }
  }

  private DebianHosts startHosts(int version) throws IOException {
    Path programs = Path.of("/usr/lib/postgresql/" + version);
    if (!Files.exists(programs.resolve("bin/postgres"))) {
      programs = Programs.REPOSITORY.resolve("target/postgresql-" + version);
    }
    return DebianHosts.start(
        directory,
        Programs.REPOSITORY,
        Path.of("src/test/resources/debian-hosts.sh").toAbsolutePath(),
        List.of(Integer.toString(version), programs.toString()));
  }

  /** Before PostgreSQL 15, the monitoring role must be a superuser. */
  private void protect(DebianHosts hosts) throws IOException {
    hosts.psql(1, "CREATE USER manager SUPERUSER PASSWORD 'manager-secret';");
    Path password = Files.writeString(directory.resolve("password"), "manager-secret\n");
    DebianHosts.Said setup =
        hosts.runCli(
            "./failover setup 10.77.0.1 --name billing --durability region --restart on --yes"
                + " --regions 10.77.0.1=eu-central-1,10.77.0.2=eu-west-1,10.77.0.3=us-east-1"
                + " --user manager --password-file "
                + password,
            "");
    assertThat(setup.status()).as(setup.text()).isZero();
  }
}
