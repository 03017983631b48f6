package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.system.DebianHosts.Reaction;
import org.failoverdashboard.web.system.DebianHosts.Said;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The cluster billing with synchronous replication, pgBackRest and a writing client. The tests of
 * the suite {@code routine} share it, and each starts once it is ready for failover.
 */
final class RoutineCluster implements BeforeEachCallback {
  static final List<Integer> HOSTS = List.of(1, 2, 3);

  private static final String ADDRESSES = "10.77.0.1,10.77.0.2,10.77.0.3";

  private static final String REGION = "FAILOVER_INSTANCE_REGION=dc1";

  private DebianHosts hosts;
  private ExtensionContext.Store store;

  /** What the writing client saw. */
  record Writes(int acknowledged, int lost, int errors) {}

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    store = context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL);
    hosts = store.get(RoutineCluster.class, DebianHosts.class);
    if (hosts == null) {
      assertThat(DebianHosts.isSupported()).as("only root can create the hosts").isTrue();
      hosts = DebianHosts.start(Files.createTempDirectory("routine"), Programs.REPOSITORY);
      store.put(RoutineCluster.class, hosts);
      install();
    }
    awaitReady();
  }

  private void install() throws IOException {
    hosts.awaitReady();
    Path repository =
        Path.of(
            hosts.onApplicationHost("install -d -o postgres repository; pwd").text().strip(),
            "repository");
    for (int host : HOSTS) {
      hosts.asRoot(
          host,
          """
          mount -t tmpfs log /var/log/pgbackrest -o mode=777
          printf '%%s\\n' [global] repo1-path=%s lock-path=/run/postgresql start-fast=y \\
            [main] "pg1-path=$(echo /var/lib/postgresql/*/main)" >/etc/pgbackrest.conf
          printf '%%s\\n' 'wal_log_hints = on' 'archive_mode = on' \\
            "archive_command = 'pgbackrest --stanza=main archive-push %%p'" >>"$(echo /etc/postgresql/*/main)/postgresql.conf"
          echo 'host postgres app 10.77.0.0/24 scram-sha-256' >>"$(echo /etc/postgresql/*/main)/pg_hba.conf"
          pg_ctlcluster "$(ls /etc/postgresql)" main restart
          """
              .formatted(repository));
    }
    hosts.shell(1, "pgbackrest --stanza=main stanza-create");
    hosts.psql(
        1,
        "CREATE ROLE app LOGIN PASSWORD 'app'; CREATE TABLE writes (id bigint); GRANT ALL ON writes TO app;");
    startInstance();
    run(0, "setup 10.77.0.1 --name billing --region dc1 --durability node --yes");
    run(0, "policy set billing cool_down_ms=0 --yes");
  }

  DebianHosts hosts() {
    return hosts;
  }

  static String name(int host) {
    return "billing-" + host;
  }

  int primary() throws IOException {
    String row =
        run(0, "list").lines().filter(it -> it.startsWith("billing")).findFirst().orElseThrow();
    return HOSTS.stream().filter(it -> row.contains(name(it))).findFirst().orElseThrow();
  }

  List<Integer> standbys() throws IOException {
    int primary = primary();
    return HOSTS.stream().filter(it -> it != primary).toList();
  }

  void awaitReady() throws IOException {
    hosts.awaitOutput("./failover list", "", "2/2");
    hosts.awaitOutput("./failover readiness billing", "", "is promoted automatically");
  }

  /** Runs a command line, in which single quotes group words. */
  String run(int expectedStatus, String arguments) throws IOException {
    Said result = hosts.runCli("./failover " + arguments, "");
    log(arguments, result);
    assertThat(result.status()).as("%s%n%s", arguments, result.text()).isEqualTo(expectedStatus);
    return result.text();
  }

  /** Runs a command line, and reacts to the first line of its output with that prefix. */
  Said run(String arguments, String prefix, Reaction reaction) throws IOException {
    Said result = hosts.runCli("./failover " + arguments, prefix, reaction);
    log(arguments, result);
    assertThat(result.text().lines()).as(result.text()).anyMatch(it -> it.startsWith(prefix));
    return result;
  }

  /** A failure can come from what an earlier test left behind. */
  private static void log(String arguments, Said result) throws IOException {
    Files.writeString(
        Path.of("target/routine-commands.log"),
        "$ failover %s%n%s[exit code %d]%n".formatted(arguments, result.text(), result.status()),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  /** Kills the command, and its ssh, when it begins that step. */
  void killAt(String arguments, String step) throws IOException {
    run(
        arguments,
        step,
        process -> process.descendants().toList().forEach(ProcessHandle::destroyForcibly));
  }

  /** Signals the command and its ssh at that step, as Ctrl-C or a closed terminal does. */
  String signalAt(String arguments, String step) throws IOException {
    return run(
            arguments,
            step,
            process -> process.descendants().toList().forEach(ProcessHandle::destroy))
        .text();
  }

  void crash(int host) throws IOException {
    hosts.asRoot(host, "pkill -KILL -u postgres");
  }

  private void startInstance() throws IOException {
    store.put(Process.class, hosts.start("./failover start", REGION).toHandle());
  }

  /** Kills the instance and its SSH connections, and starts it again. */
  void restartInstance() throws IOException {
    hosts.onApplicationHost("pkill -KILL -f '[w]s-server.jar'; pkill -KILL -x ssh || true");
    store.get(Process.class, ProcessHandle.class).onExit().join();
    startInstance();
  }

  /** Returns the result of a query on each host. */
  List<String> queryAll(String sql) throws IOException {
    String[] results = new String[HOSTS.size()];
    for (int host : HOSTS) {
      results[host - 1] = hosts.psql(host, sql).strip();
    }
    return List.of(results);
  }

  /** Starts a client that logs in anew for each row. */
  void startWriter() throws IOException {
    Said result =
        hosts.onApplicationHost(
            """
            rm -f stop; : >acknowledged; : >errors
            setsid flock writer.lock bash -c 'until [ -e stop ]; do
              id=$(date +%%s%%N)
              if psql -Xq "host=%s user=app password=app dbname=postgres target_session_attrs=read-write connect_timeout=5" \\
                -c "INSERT INTO writes VALUES ($id)"; then echo $id >>acknowledged; else echo >>errors; fi
              sleep 0.3
            done' </dev/null >writer.log 2>&1 &
            until [ -s acknowledged ]; do sleep 0.1; done
            """
                .formatted(ADDRESSES));
    assertThat(result.status()).as(result.text()).isZero();
  }

  Writes stopWriter() throws IOException {
    List<String> acknowledged =
        hosts
            .onApplicationHost("touch stop; flock writer.lock cat acknowledged")
            .text()
            .lines()
            .toList();
    List<String> stored = hosts.psql(primary(), "SELECT id FROM writes;").lines().toList();
    return new Writes(
        acknowledged.size(),
        (int) acknowledged.stream().filter(id -> !stored.contains(id)).count(),
        Integer.parseInt(hosts.onApplicationHost("wc -l <errors").text().strip()));
  }
}
