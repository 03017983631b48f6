package org.failoverdashboard.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;

/** Reads and writes the configuration and PID files of a PostgreSQL data directory. */
final class PostgresDirectory {
  private static final String EMBEDDED_CONFIG_FILE = "embedded.conf";
  private static final String POSTMASTER_PID_FILE = "postmaster.pid";
  private static final Map<String, String> DEFAULT_PARAMETERS =
      Map.of(
          "listen_addresses", "127.0.0.1",
          "unix_socket_directories", "",
          "shared_buffers", "32MB",
          "max_connections", "100",
          // On disk instead of /dev/shm, where a killed server would leave its segments behind.
          "dynamic_shared_memory_type", "mmap",
          "timezone", "UTC",
          "log_timezone", "UTC");

  private static final List<String> ROLE_PARAMETERS =
      List.of("primary_conninfo", "primary_slot_name", "default_transaction_read_only");

  private final PostgresSettings settings;
  private final Path path;

  PostgresDirectory(PostgresSettings settings) {
    this.settings = settings;
    this.path = settings.dataDirectory();
  }

  boolean isInitialized() {
    return Files.exists(path.resolve("PG_VERSION"));
  }

  /** Makes everything in it the server's own: after a copy that this JVM's user made. */
  void takeOwnership() {
    settings.user().chown(path);
  }

  /** Writes the configuration anew; what {@code ALTER SYSTEM} set stays and goes first. */
  void writeConfiguration() throws IOException {
    Map<String, String> parameters = new TreeMap<>(DEFAULT_PARAMETERS);
    parameters.put("port", Integer.toString(settings.port()));
    parameters.put("cluster_name", settings.name());
    parameters.putAll(settings.parameters());
    write(
        EMBEDDED_CONFIG_FILE,
        parameters.entrySet().stream()
            .map(parameter -> parameter.getKey() + " = " + quote(parameter.getValue()))
            .collect(Collectors.joining("\n", "", "\n")));
    Path mainConfigFile = path.resolve("postgresql.conf");
    String includeLine = "include '" + EMBEDDED_CONFIG_FILE + "'";
    if (Files.readAllLines(mainConfigFile).stream().noneMatch(includeLine::equals)) {
      Files.writeString(mainConfigFile, includeLine + "\n", StandardOpenOption.APPEND);
    }
    write(
        "pg_hba.conf",
        """
        host all all 127.0.0.1/32 scram-sha-256
        host replication all 127.0.0.1/32 scram-sha-256
        """);
  }

  /**
   * The next start is as a standby of that primary. Goes where {@code ALTER SYSTEM} writes, so that
   * a later one replaces it; what else stands there stays, except what was about another role.
   */
  void markStandby(String primaryConninfo) throws IOException {
    Path autoConfigFile = path.resolve("postgresql.auto.conf");
    Stream<String> retainedLines =
        Files.readAllLines(autoConfigFile).stream()
            .filter(line -> ROLE_PARAMETERS.stream().noneMatch(line::startsWith));
    Stream<String> conninfoLines = Stream.of("primary_conninfo = " + quote(primaryConninfo), "");
    write(
        "postgresql.auto.conf",
        Stream.concat(retainedLines, conninfoLines).collect(Collectors.joining("\n")));
    write("standby.signal", "");
  }

  /** Writes a certificate and its key to PostgreSQL's default locations. */
  void installCertificate(ServerCertificate certificate) throws IOException {
    write("server.crt", Files.readString(certificate.certificates()));
    // The server refuses a key that others may read.
    FileOperations.recreatePrivate(path.resolve("server.key"));
    write("server.key", Files.readString(certificate.key()));
  }

  static String quote(String value) {
    return "'" + value.replace("'", "''") + "'";
  }

  /** The pid in postmaster.pid, if the file is there. */
  Optional<Long> postmasterPid() throws IOException {
    List<String> lines = readPidFileLines();
    return lines.isEmpty() ? Optional.empty() : Optional.of(Long.parseLong(lines.getFirst()));
  }

  /** The port in postmaster.pid, its fourth line, if the file is there. */
  Optional<Integer> postmasterPort() throws IOException {
    List<String> pidFileLines = readPidFileLines();
    return pidFileLines.size() < 4
        ? Optional.empty()
        : Optional.of(Integer.parseInt(pidFileLines.get(3).strip()));
  }

  /** Whether the postmaster with this pid says that it takes connections. */
  boolean isReady(long pid) throws IOException {
    // Eighth line, as pg_ctl reads it: "ready" for a primary as for a hot standby.
    List<String> pidFileLines = readPidFileLines();
    return pidFileLines.size() >= 8
        && pidFileLines.getFirst().equals(Long.toString(pid))
        && pidFileLines.get(7).strip().equals("ready");
  }

  void removePostmasterPid() throws IOException {
    Files.deleteIfExists(path.resolve(POSTMASTER_PID_FILE));
  }

  private List<String> readPidFileLines() throws IOException {
    Path pidFile = path.resolve(POSTMASTER_PID_FILE);
    List<String> pidFileLines = Files.exists(pidFile) ? Files.readAllLines(pidFile) : List.of();
    if (isCopiedPidFile(pidFileLines)) {
      Files.delete(pidFile);
      return List.of();
    }
    return pidFileLines;
  }

  /**
   * Whether it came with a directory that was copied while its server ran, which its second line
   * names (PostgreSQL's miscadmin.h, {@code LOCK_FILE_LINE_DATA_DIR}). One that was moved is not
   * there any more.
   */
  private boolean isCopiedPidFile(List<String> lines) throws IOException {
    if (lines.size() < 2) {
      return false;
    }
    Path recordedDirectory = Path.of(lines.get(1));
    return Files.exists(recordedDirectory.resolve(POSTMASTER_PID_FILE))
        && !Files.isSameFile(recordedDirectory, path);
  }

  /** Writes the file and makes it the server's. */
  void write(String name, String content) throws IOException {
    Path pidFile = path.resolve(name);
    Files.writeString(pidFile, content);
    settings.user().chown(pidFile);
  }
}
