package org.failoverdashboard.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.fixtures.PostgresInstallations;
import org.failoverdashboard.fixtures.deployment.Commands;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;

/** A pgBackRest repository for lab servers whose Unix sockets are in the same directory. */
record PgBackRest(Path directory) {
  /** pgBackRest supports only the PostgreSQL versions that were released before it. */
  static final Path POSTGRES_HOME = PostgresInstallations.ofDistribution();

  private String command() {
    return "pgbackrest --no-config --stanza=main --log-level-file=off --repo1-path="
        + directory.resolve("repo");
  }

  /** Archives asynchronously. Each server has its own spool and locks, as on its own host. */
  String archiveCommand() {
    String spoolPath = directory + "/spool-$PPID";
    return command()
        + " --pg1-path=$PWD --archive-async --spool-path="
        + spoolPath
        + " --lock-path="
        + spoolPath
        + " archive-push %p";
  }

  void createStanza(LabNode primary) throws IOException, InterruptedException {
    Files.writeString(
        primary.server().dataDirectory().resolve("pg_hba.conf"),
        "local all postgres trust\n",
        StandardOpenOption.APPEND);
    SqlClient.on(primary).execute("select pg_reload_conf()");
    runOn(primary, "stanza-create");
  }

  void backUp(LabNode primary) throws IOException, InterruptedException {
    runOn(primary, "backup --type=full --start-fast --compress-type=lz4 --repo1-bundle");
  }

  /** Returns a stopped server that will recover to the restore point, and then be promoted. */
  PostgresServer restore(LabNode source, String name, String restorePoint)
      throws IOException, InterruptedException {
    Path data = directory.resolve(name);
    run(
        "restore --archive-mode=off --type=name --target-action=promote --target="
            + restorePoint
            + " --pg1-path="
            + data);
    PostgresSettings sourceSettings = source.server().settings();
    return new PostgresServer(
        PostgresSettings.of(name, data, PortAllocator.shared().next(), sourceSettings.password())
            .installedIn(POSTGRES_HOME)
            .with(sourceSettings.parameters())
            .with(Map.of("hot_standby", "off")),
        new SystemTime());
  }

  private void runOn(LabNode node, String arguments) throws IOException, InterruptedException {
    run(
        "%s --pg1-user=postgres --pg1-socket-path=%s --pg1-port=%d --pg1-path=%s"
            .formatted(arguments, directory, node.server().port(), node.server().dataDirectory()));
  }

  private void run(String arguments) throws IOException, InterruptedException {
    List<String> commandLine = new ArrayList<>(ProcessUser.detect().prefix());
    commandLine.addAll(
        List.of(
            "env",
            "PGBACKREST_SPOOL_PATH=" + directory,
            "sh",
            "-c",
            command() + " --lock-path=" + directory + " " + arguments));
    Commands.output(new ProcessBuilder(commandLine));
  }
}
