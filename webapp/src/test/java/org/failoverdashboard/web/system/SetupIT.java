package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the quickstart on Debian hosts with real sshd, then breaks and repairs the result. Each
 * stage builds on the last.
 */
@Timeout(value = 12, unit = TimeUnit.MINUTES)
@Tag("setup")
@Tag("fault")
final class SetupIT {
  private static final String REPAIR_COMMAND = "setup 10.77.0.2 --yes";
  private static final String FILE_LISTING_COMMAND =
      "find /etc/postgresql /etc/sudoers.d /etc/failover-host /usr/local/bin ~postgres/.ssh ~postgres/.pgpass* -type f -printf '%p %C@\\n' 2>&1 | sort";
  private static final String STREAMING_SQL =
      "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'";

  @TempDir private Path directory;
  private DebianHosts hosts;

  @Test
  void singleSetupCommandEnablesFailoverForACluster() throws IOException {
    assertThat(DebianHosts.isSupported()).as("only root can create the hosts").isTrue();
    try (DebianHosts startedHosts = DebianHosts.start(directory, Programs.REPOSITORY)) {
      hosts = startedHosts;
      hosts.awaitReady();
      imitateSystemd(3);
      hosts.start("./failover start", "FAILOVER_OBSERVER_REGION=eu-north-1");
      String setupCommand = quickstartCommand();

      refusesWithoutChangingAnything(setupCommand);
      continuesAfterAPrintedScript(setupCommand);
      secondRunChangesNothing(setupCommand);
      keyRunsOnlyTheHostScript();
      reportsAndRepairsBrokenHosts();
      recoversWithoutACopy();
      addsAStandbyThatHaproxyLacks();
    }
  }

  private void refusesWithoutChangingAnything(String setupCommand) throws IOException {
    String before = fileListing();
    hosts.asRoot(3, "pkill sshd");
    assertThat(runCli(1, setupCommand))
        .contains("Cannot reach 10.77.0.3 over SSH", "Nothing was changed");
    hosts.asRoot(3, "/usr/sbin/sshd");
    assertThat(runCli(2, setupCommand.replace("--restart on", "")))
        .contains("--restart on or --restart off");
    assertThat(fileListing()).isEqualTo(before);
    assertThat(hosts.psql(1, "SELECT rolname FROM pg_roles;")).doesNotContain("failover");
  }

  private void continuesAfterAPrintedScript(String setupCommand) throws IOException {
    runCli(0, setupCommand + " --print " + directory.resolve("scripts"));
    assertThat(hosts.asRoot(1, "bash " + directory.resolve("scripts/billing-1.sh")))
        .contains("create failover_rewind");

    String output = runCli(0, setupCommand);

    assertThat(output)
        .contains("Configure billing-2")
        .doesNotContain("Configure billing-1", "not verified")
        .containsPattern("billing +ready ");
    assertThat(fileListing()).contains("pg_hba.conf.before-failover-");
    int start = output.indexOf("listen billing");
    Path haproxyConfig =
        Files.writeString(
            directory.resolve("haproxy.cfg"),
            output.substring(start, output.indexOf("\n\n", start) + 1));
    assertThat(hosts.onApplicationHost("/usr/sbin/haproxy -D -n 100 -f " + haproxyConfig).status())
        .isZero();
  }

  private void secondRunChangesNothing(String setupCommand) throws IOException {
    String roles = "SELECT xmin, rolname FROM pg_authid ORDER BY oid;";
    String before = fileListing() + hosts.psql(1, roles);
    assertThat(runCli(0, setupCommand)).contains("Nothing to change.");
    assertThat(fileListing() + hosts.psql(1, roles)).isEqualTo(before);
  }

  private void keyRunsOnlyTheHostScript() throws IOException {
    String sshCommand =
        "ssh -F /dev/null -i dashboard-key -oIdentitiesOnly=yes -oBatchMode=yes -oUserKnownHostsFile=known_hosts postgres@10.77.0.2 ";
    assertThat(hosts.onApplicationHost(sshCommand + "5432 check").text())
        .contains("script\t\tpassed");
    for (String command :
        List.of("<<<id", "id", "'5432 check; id'", "'5432 check $(id)'", "../x check")) {
      assertThat(hosts.onApplicationHost(sshCommand + command).text())
          .as(command)
          .contains("only the actions")
          .doesNotContain("uid=");
    }
    assertThat(hosts.onApplicationHost(sshCommand + "-s sftp").status())
        .as("refusal of the host script")
        .isEqualTo(2);
    assertThat(hosts.onApplicationHost(sshCommand + "-tt").text())
        .contains("PTY allocation request failed");
    assertThat(hosts.onApplicationHost(sshCommand + "-W 10.77.0.2:5432").text())
        .contains("administratively prohibited");
    assertThat(hosts.onApplicationHost(sshCommand + "5432 rejoin a 10.77.0.4 5432 a").text())
        .contains("not among the PEERS");
  }

  private void reportsAndRepairsBrokenHosts() throws IOException {
    hosts.shell(1, "rm ~/.pgpass");
    hosts.asRoot(2, "cp ~dba/.ssh/authorized_keys ~postgres/.ssh");
    hosts.asRoot(3, "rm /usr/local/bin/failover-host");
    assertThat(runCli(0, "readiness billing"))
        .contains(
            "with warnings",
            "replication-login on billing-1",
            "host-access on billing-2",
            "host-script on billing-3",
            "host-checks (not verified)",
            "Fix: Run failover setup 10.77.0.1");
    assertThat(runCli(3, "restart billing --dry-run"))
        .contains("billing-2 failed the check of its SSH login");
    runCli(0, REPAIR_COMMAND);

    hosts.shell(2, "echo '10.77.0.1:5432:*:copier:copied' >~/.pgpass");
    hosts.shell(
        2,
        "sed -i /failover_rewind/d /etc/postgresql/*/main/pg_hba.conf; psql -c 'SELECT pg_reload_conf()'");
    hosts.asRoot(3, "rm /etc/sudoers.d/failover-host-5432");
    hosts.asRoot(1, "cd /etc/ssh; ssh-keygen -q -t ed25519 -N '' -f ssh_host_ed25519_key <<<y");
    assertThat(runCli(3, "readiness billing"))
        .contains(
            "commits would block, because billing-2 cannot log in",
            "no pg_hba.conf entry",
            "host-sudo on billing-3",
            "Host key verification failed");
    hosts.onApplicationHost("ssh-keyscan 10.77.0.1 >>known_hosts");
    runCli(0, REPAIR_COMMAND);
  }

  private void recoversWithoutACopy() throws IOException {
    hosts.psql(1, "CREATE TABLE invoice AS SELECT generate_series(1, 500000) AS id;");
    hosts.asRoot(1, "ip link set eth0 down; pkill -KILL -u postgres");
    int primary = hosts.awaitPrimary(2, 3);
    hosts.asRoot(1, "ip link set eth0 up");
    hosts.awaitRow(primary, STREAMING_SQL, "2");
    hosts.awaitOutput(
        "./failover switchover billing --target billing-1 --reason test --yes",
        "",
        "Status: completed");
    hosts.awaitRow(1, STREAMING_SQL, "2");
    Eventually.holds(
        "a restart is possible",
        () -> hosts.runCli("./failover restart billing --dry-run", "").status() == 0);
    runCli(0, "restart billing --reason test --yes");

    for (int host = 1; host <= 3; host++) {
      hosts.awaitRow(host, "SELECT count(*) FROM invoice", "500000");
      assertThat(hosts.asRoot(host, "ls /var/lib/postgresql/*/")).doesNotContain(".old");
    }
    assertThat(runCli(0, REPAIR_COMMAND))
        .contains("Nothing to change.", "Last drill or switchover")
        .containsPattern("The host is lost +automatic .* \\d{4}-")
        .containsPattern("PostgreSQL crashes +automatic .* -\n");
  }

  private void addsAStandbyThatHaproxyLacks() throws IOException {
    assertThat(runCli(0, "setup 10.77.0.4 --standby-of billing --region us-west-2 --yes"))
        .contains("server billing-4", "load-balancer-incomplete on billing-4");
    hosts.awaitRow(4, "SELECT count(*) FROM invoice", "500000");
  }

  /** The hosts have no systemd. This stand-in still needs the real sudo rule. */
  private void imitateSystemd(int host) throws IOException {
    hosts.asRoot(
        host,
        """
        install /dev/stdin /usr/local/bin/systemctl <<'END'
        #!/bin/sh
        [ "$1" != show ] || exec echo LoadState=loaded
        [ "$(id -u)" = 0 ] && exec pg_ctlcluster --skip-systemctl-redirect "${2#*@}" "$1"
        END
        """);
  }

  private static String quickstartCommand() throws IOException {
    String page =
        Files.readString(Path.of("../docs/getting-started/quickstart.md")).replace("\\\n", "");
    return page.lines()
        .filter(line -> line.contains("--durability region"))
        .findFirst()
        .orElseThrow()
        .replaceAll("10\\.(\\d)\\.0\\.4", "10.77.0.$1")
        .replace("./failover", "")
        .strip();
  }

  private String fileListing() throws IOException {
    return hosts.asRoot(1, FILE_LISTING_COMMAND)
        + hosts.asRoot(2, FILE_LISTING_COMMAND)
        + hosts.asRoot(3, FILE_LISTING_COMMAND);
  }

  private String runCli(int expectedStatus, String arguments) throws IOException {
    DebianHosts.Said result = hosts.runCli("./failover " + arguments, "");
    assertThat(result.status()).as("%s%n%s", arguments, result.text()).isEqualTo(expectedStatus);
    return result.text();
  }
}
