package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's keepalived recipe on three hosts. Each stage builds on the last. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("clients")
@Tag("fault")
final class KeepalivedIT {
  private static final String PAGE = "operations/load-balancing.md";
  private static final String ADDRESS = "10.77.0.100";
  private static final String INSTANCE = "10.77.0.254";

  /** Several checks, and several times what a backup waits for the master. */
  private static final Duration OBSERVATION = Duration.ofSeconds(8);

  private final Time time = new SystemTime();
  @TempDir private Path directory;
  @AutoClose private DebianHosts hosts;

  @Test
  void addressFollowsThePrimaryAndStaysDuringADashboardOutage() throws Exception {
    assertThat(DebianHosts.isSupported()).as("only root can create the hosts").isTrue();
    Process dashboard = startCluster();
    installRecipe();
    awaitAddressOn(1, "the start");

    // The agent reports the former primary as down.
    Eventually.holds(
        "a dry run passes",
        () ->
            hosts.runCli("./failover switchover billing --target billing-3 --dry-run", "").status()
                == 0);
    cli("switchover billing --target billing-3 --reason test --yes");
    awaitAddressOn(3, "the switchover");
    hosts.awaitRow(3, "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'", "2");

    // This primary reaches no agent. Its IP address is the highest, so it would win a tie.
    hosts.asRoot(
        3,
        "/usr/sbin/nft 'add table ip test; add chain ip test out { type filter hook output priority 0; }; add rule ip test out tcp dport 9480 drop'");
    assertAddressStaysOn(3);
    hosts.shell(3, "kill -KILL \"$(head -n 1 ~postgres/*/main/postmaster.pid)\"");
    int primary = hosts.awaitPrimary(1, 2);
    awaitAddressOn(primary, "the promotion");

    List<String> changes = addressChanges(primary);
    dashboard.children().forEach(ProcessHandle::destroy);
    dashboard.waitFor();
    assertAddressStaysOn(primary);
    assertThat(addressChanges(primary)).isNotEmpty().isEqualTo(changes);
  }

  private Process startCluster() throws IOException {
    hosts = DebianHosts.start(directory, Programs.REPOSITORY);
    hosts.awaitReady();
    for (int host = 3; host >= 1; host--) {
      hosts.shell(
          host,
          """
          cd /etc/postgresql/*/main
          echo 'host postgres app %s/32 trust' >>pg_hba.conf
          echo 'wal_log_hints = on' >conf.d/test.conf
          pg_ctlcluster "$(ls /etc/postgresql)" main restart
          """
              .formatted(INSTANCE));
    }
    hosts.psql(1, "CREATE USER app; CREATE TABLE invoice (); GRANT ALL ON invoice TO app;");
    Process dashboard = hosts.start("./failover start", "FAILOVER_AGENT_ADDRESS=" + INSTANCE);
    hosts.awaitRow(1, "SELECT count(*) FROM pg_stat_replication", "2");
    cli("setup 10.77.0.1 --name billing --region dc1 --durability node --restart off --yes");
    return dashboard;
  }

  private void installRecipe() throws IOException {
    String token = cli("haproxy").replaceFirst("(?s).*?\\?token=(\\S+) .*", "$1");
    for (int host = 1; host <= 3; host++) {
      String files =
          """
          install -m 755 /dev/stdin /usr/local/bin/check-primary <<'END'
          %sEND
          cat >/etc/keepalived/keepalived.conf <<'END'
          %sEND
          """
              .formatted(
                  HaproxyRestartIT.codeBlock(PAGE, "#!/bin/bash\nrequest="),
                  HaproxyRestartIT.codeBlock(PAGE, "global_defs"));
      hosts.asRoot(
          host,
          files
                  .replace("billing-1", "billing-" + host)
                  .replace("10.1.0.100", ADDRESS)
                  .replace("10.1.0.9", INSTANCE)
                  .replace("TOKEN", token)
              + """
              ip -o monitor address >/run/addresses.log 2>&1 </dev/null &
              /usr/sbin/keepalived --dont-fork --log-console >/run/keepalived.log 2>&1 </dev/null &
              """);
    }
  }

  private void awaitAddressOn(int host, String cause) throws IOException {
    long start = time.nanoTime();
    try {
      Eventually.holds(
          "only host " + host + " has the address",
          () -> holders().equals(List.of(host)) && writes());
    } catch (AssertionError timeout) {
      throw new AssertionError(holders() + hosts.asRoot(host, "cat /run/keepalived.log"), timeout);
    }
    System.out.printf(
        "Writes worked %d ms after %s%n", (time.nanoTime() - start) / 1_000_000, cause);
  }

  /** The kernel's log of changes shows what polling could miss. */
  private void assertAddressStaysOn(int host) throws IOException {
    List<List<String>> before = List.of(addressChanges(1), addressChanges(2), addressChanges(3));
    Eventually.keepsHolding("writes work through the address", OBSERVATION, this::writes);
    assertThat(holders()).containsExactly(host);
    assertThat(List.of(addressChanges(1), addressChanges(2), addressChanges(3))).isEqualTo(before);
  }

  private List<String> addressChanges(int host) throws IOException {
    return hosts
        .asRoot(host, "cat /run/addresses.log")
        .lines()
        .filter(it -> it.contains(ADDRESS))
        .toList();
  }

  private List<Integer> holders() throws IOException {
    List<Integer> holders = new ArrayList<>();
    for (int host = 1; host <= 3; host++) {
      if (!hosts.asRoot(host, "ip -o address show to " + ADDRESS).isBlank()) {
        holders.add(host);
      }
    }
    return holders;
  }

  private boolean writes() throws IOException {
    String command =
        "psql -Xc 'INSERT INTO invoice DEFAULT VALUES' 'postgresql://app@%s/postgres?connect_timeout=5'";
    return hosts.onApplicationHost(command.formatted(ADDRESS)).status() == 0;
  }

  private String cli(String command) throws IOException {
    DebianHosts.Said result = hosts.runCli("./failover " + command, "");
    assertThat(result.status()).as(result.text()).isZero();
    return result.text();
  }
}
