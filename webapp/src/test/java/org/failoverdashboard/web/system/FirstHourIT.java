package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual setup and the rejoin page as a new user would. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("setup")
final class FirstHourIT {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final String PASSWORD = "watch-7431";

  /**
   * The commands that a user needs before a failover works. Each is one shell line or one paste
   * into psql.
   */
  private final List<String> typedCommands = new ArrayList<>();

  @TempDir private Path directory;

  @Test
  void tenDocumentedCommandsLeadToWorkingFailover() throws Exception {
    assertTrue(DebianHosts.isSupported(), "only root may make hosts with networks of their own");
    try (DebianHosts hosts = DebianHosts.start(directory, Programs.REPOSITORY)) {
      hosts.awaitReady();
      followGuide(hosts);
    }
  }

  private void followGuide(DebianHosts hosts) throws IOException {
    String page =
        section(Files.readString(ROOT.resolve("docs/operations/clusters.md")), "Add a cluster");
    String rejoinPage = Files.readString(ROOT.resolve("docs/reference/manual-setup.md"));
    prepareRejoin(hosts, rejoinPage);

    hosts.start(
        recordCommand(documentedCommand(page, "./failover start")),
        documentedCommand(rejoinPage, "FAILOVER_REJOIN_COMMAND="));
    recordCommand(documentedCommand(page, "read -rs PGPASSWORD"));
    String addCommand = documentedCommand(page, "./failover add 10.1.0.4 --region");
    String requirements = hosts.runCli(recordCommand(addCommand), PASSWORD).text();
    String sql =
        between(
            requirements, "on the primary, as a superuser:", "Run this in a shell on every server");
    hosts.psql(1, recordCommand(sql.stripIndent().strip()) + "\n" + PASSWORD + "\n" + PASSWORD);
    for (int host = 1; host <= 3; host++) {
      hosts.shell(host, recordCommand(documentedCommand(requirements, "echo 'hostssl")));
    }
    assertThat(hosts.runCli(recordCommand(addCommand), PASSWORD).text())
        .contains(
            "billing-1", "billing-2", "billing-3", "is monitored", "Choose a data loss policy");

    for (String option : List.of("--max-loss-bytes", "--lose-nothing")) {
      String chosenCommand =
          documentedCommand(page, "./failover add 10.1.0.4 " + option).replaceFirst(" *#.*", "");
      hosts.runCli(chosenCommand, PASSWORD);
      String automaticCommand = documentedCommand(page, "./failover add 10.1.0.4 --automatic");
      assertThat(hosts.runCli(automaticCommand, PASSWORD).text())
          .as(option)
          .contains("billing could be failed over now.", "server billing-2");
      assertThat(typedCommands.size() + 2).as("commands with " + option).isLessThanOrEqualTo(10);
    }

    hosts.psql(1, "CREATE TABLE kept AS SELECT 7431 AS it;");
    hosts.shell(1, "kill -9 $(head -n 1 /var/lib/postgresql/*/main/postmaster.pid)");

    int primary = hosts.awaitPrimary(2, 3);
    assertThat(hosts.psql(primary, "SELECT it FROM kept;")).contains("7431");
    hosts.awaitRow(
        primary,
        "SELECT state FROM pg_stat_replication WHERE application_name = 'billing-1'",
        "streaming");
    hosts.psql(primary, "INSERT INTO kept VALUES (7432);");
    hosts.awaitRow(1, "SELECT max(it) FROM kept WHERE pg_is_in_recovery()", "7432");

    hosts.awaitOutput(
        documentedCommand(page, "./failover add 10.1.0.4 --automatic"),
        PASSWORD,
        "billing could be failed over now.");
  }

  /** What docs/reference/manual-setup.md says to do on the database hosts. */
  private void prepareRejoin(DebianHosts hosts, String page) throws IOException {
    String installCommand = documentedCommand(page, "install -m 755").replaceFirst(" *#.*", "");
    hosts.psql(1, between(page, "```sql\n", "```").replace("…", PASSWORD));
    String lines = between(page, "and reload:\n\n```\n", "```");
    String passwordFile = between(page, "(mode 600):\n\n```\n", "```").replace("…", PASSWORD);
    for (int host = 1; host <= 3; host++) {
      hosts.asRoot(host, "cp -r ~dba/.ssh ~postgres");
      hosts.asRoot(
          host,
          "cd %s && %s".formatted(ROOT.resolve("modules/failover/target/scripts"), installCommand));
      hosts.shell(
          host,
          """
          cat >>/etc/postgresql/*/main/pg_hba.conf <<'END'
          %sEND
          cat >>~postgres/.pgpass <<'END'
          %sEND
          psql -Xc 'SELECT pg_reload_conf()'\
          """
              .formatted(lines, passwordFile));
    }
  }

  private String recordCommand(String command) {
    typedCommands.add(command);
    return command;
  }

  /** The command or line that begins so, as it is to be copied; for the hosts that are here. */
  private static String documentedCommand(String text, String prefix) {
    return Pattern.compile("(?m)(?:^ *|`)(" + Pattern.quote(prefix) + "[^`\n]*)")
        .matcher(text)
        .results()
        .findFirst()
        .orElseThrow(() -> new AssertionError("'" + prefix + "' is not shown in " + text))
        .group(1)
        .replaceAll("10\\.([123])\\.0\\.4", "10.77.0.$1")
        .strip();
  }

  private static String section(String page, String heading) {
    return between(page, "\n## " + heading + "\n", "\n## ");
  }

  private static String between(String text, String start, String end) {
    int from = text.indexOf(start);
    int to = text.indexOf(end, from + start.length());
    assertThat(from).as("'%s' in %s", start, text).isNotNegative();
    assertThat(to).as("'%s' after '%s' in %s", end, start, text).isNotNegative();
    return text.substring(from + start.length(), to);
  }
}
