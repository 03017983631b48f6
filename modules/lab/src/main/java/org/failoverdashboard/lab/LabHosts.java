package org.failoverdashboard.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.common.text.Resources;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.lab.control.LabControlFile;
import org.failoverdashboard.regions.api.inventory.Credentials;

/**
 * Gives each lab node the production host script and rejoin script, as {@code failover setup} does
 * on a real host. An instance finds them in the directory {@code hosts} beside the control file.
 */
public final class LabHosts {
  /** Before this version, failover needs a superuser, which the lab does not grant. */
  private static final int OLDEST_VERSION = 15;

  private static final int NEWEST_VERSION = 18;

  /** The bundled PostgreSQL has only the first three. */
  private static final List<String> PROGRAMS =
      List.of(
          "postgres",
          "initdb",
          "pg_ctl",
          "psql",
          "pg_basebackup",
          "pg_controldata",
          "pg_rewind",
          "pg_waldump");

  private final Path labDirectory;
  private final Path hostsDirectory;

  private LabHosts(Path labDirectory) {
    this.labDirectory = labDirectory;
    this.hostsDirectory = labDirectory.resolve("hosts");
  }

  /** Finds the newest PostgreSQL from a Debian or RPM package that has what the scripts need. */
  public static Optional<Path> findPostgres() {
    return IntStream.iterate(NEWEST_VERSION, version -> version >= OLDEST_VERSION, it -> it - 1)
        .boxed()
        .flatMap(version -> Stream.of("/usr/lib/postgresql/" + version, "/usr/pgsql-" + version))
        .map(Path::of)
        .filter(
            home -> PROGRAMS.stream().allMatch(it -> Files.isExecutable(home.resolve("bin/" + it))))
        .findFirst();
  }

  /**
   * Installs the scripts for a lab that runs the PostgreSQL of {@link #findPostgres}.
   *
   * @param directory contains the control file and the {@link RejoinScript}
   * @param hostScript the text of failover-host.sh
   * @param rejoinScript the text of the production rejoin.sh
   */
  public static void install(Lab lab, Path directory, String hostScript, String rejoinScript) {
    LabHosts hosts = new LabHosts(directory.toAbsolutePath());
    try {
      Files.createDirectories(hosts.hostsDirectory);
      Files.writeString(hosts.hostsDirectory.resolve("failover-host"), hostScript);
      Files.writeString(hosts.hostsDirectory.resolve("failover-rejoin"), rejoinScript);
      for (LabCluster cluster : lab.clusters()) {
        // The rejoin script runs as the servers' user, and asks the lab to start a server.
        cluster.spec().user().chown(LabControlFile.in(directory));
        Credentials rewindRole = cluster.createRewindRole();
        for (LabNode node : cluster.nodes()) {
          hosts.writeHost(cluster, node, rewindRole);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write the host scripts to " + hosts.hostsDirectory, e);
    }
  }

  private void writeHost(LabCluster cluster, LabNode node, Credentials rewindRole)
      throws IOException {
    PostgresSettings server = node.server().settings();
    Path home = Files.createDirectories(hostsDirectory.resolve(node.name()));
    Path passwordFile = home.resolve(".pgpass");
    Credentials superuser = new Credentials(server.superuser(), server.password(), "postgres");
    FileOperations.writeDurably(
        passwordFile,
        Stream.of(superuser, cluster.dashboardRole(), rewindRole)
            .map(role -> "127.0.0.1:*:*:" + role.user() + ":" + role.password() + "\n")
            .collect(Collectors.joining()));
    int port = node.address().port();
    Files.writeString(home.resolve(port + ".conf"), settings(cluster, node, rewindRole, home));
    server.user().chown(home);
    Files.writeString(
        hostsDirectory.resolve(port + ".sh"),
        "port=%d home=%s as_server_user=(%s) ask_lab=(%s)\n%s"
            .formatted(
                port,
                quote(home),
                String.join(" ", server.user().prefix()),
                labCommand(cluster, node),
                Resources.text(LabHosts.class, "host-login.sh")));
  }

  private String settings(LabCluster cluster, LabNode node, Credentials rewindRole, Path home) {
    PostgresSettings server = node.server().settings();
    // A proxy reads the peer's name from the startup message, so that must not be encrypted.
    String connection =
        " sslmode=disable gssencmode=disable passfile='%s'"
            .formatted(home.resolve(".pgpass").toString().replaceAll("[\\\\']", "\\\\$0"));
    return """
    DATA=%s
    BIN=%s
    HOME_DIRECTORY=%s
    REPLICATION=%s
    REWIND=%s
    PEERS=%s
    OWN_ADDRESS=%s
    start_in_lab() { %s start >/dev/null; }
    START=start_in_lab
    """
        .formatted(
            quote(server.dataDirectory().toAbsolutePath()),
            quote(Objects.requireNonNull(server.installed()).resolve("bin")),
            quote(home),
            quote("user=" + cluster.dashboardRole().user() + connection),
            quote("user=" + rewindRole.user() + " dbname=" + rewindRole.database() + connection),
            quote(
                cluster.nodes().stream()
                    .map(peer -> peer.replicationAddress().toString())
                    .collect(Collectors.joining(" "))),
            node.replicationAddress(),
            labCommand(cluster, node));
  }

  /** Returns shell words that send the command after them to the lab. */
  private String labCommand(LabCluster cluster, LabNode node) {
    return Stream.of(labDirectory.resolve(RejoinScript.FILE_NAME), cluster.name(), node.name())
        .map(LabHosts::quote)
        .collect(Collectors.joining(" ", "bash ", " -"));
  }

  private static String quote(Object shellWord) {
    return "'" + shellWord.toString().replace("'", "'\\''") + "'";
  }
}
