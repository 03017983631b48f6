package org.failoverdashboard.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.PostgresSettings;

/** Runs Debian's pgbench against a lab node. */
public final class Pgbench implements AutoCloseable {
  private static final Path EXECUTABLE = Path.of("/usr/bin/pgbench");

  private final ChildProcess process;

  private Pgbench(LabNode node, String... options) {
    if (!Files.exists(EXECUTABLE)) {
      throw new LabException("pgbench is missing. Run sudo apt-get install postgresql.");
    }
    PostgresSettings serverSettings = node.server().settings();
    List<String> command =
        new ArrayList<>(
            List.of(
                EXECUTABLE.toString(),
                "-h127.0.0.1",
                "-p" + serverSettings.port(),
                "-U" + serverSettings.superuser()));
    command.addAll(List.of(options));
    try {
      process =
          ChildProcess.start(
              serverSettings.user(),
              command,
              Map.of("PGPASSWORD", serverSettings.password(), "PGDATABASE", "postgres"),
              serverSettings.dataDirectory(),
              serverSettings.log().resolveSibling("pgbench.log"));
    } catch (IOException e) {
      throw new LabException("Cannot start pgbench", e);
    }
  }

  /** Creates the standard tables. */
  public static void initialize(LabNode primary) {
    try (Pgbench pgbench = new Pgbench(primary, "-iq")) {
      if (!pgbench.process.awaitExit(Duration.ofMinutes(1)) || pgbench.process.exitCode() != 0) {
        throw new LabException("pgbench cannot create its tables: " + pgbench.process.logTail());
      }
    }
  }

  /** Generates load until it is closed. */
  public static Pgbench start(LabNode primary, String... options) {
    return new Pgbench(
        primary,
        Stream.concat(Stream.of("-n", "-T86400"), Stream.of(options)).toArray(String[]::new));
  }

  public void requireRunning() {
    if (!process.isAlive()) {
      throw new LabException("pgbench has failed: " + process.logTail());
    }
  }

  @Override
  public void close() {
    if (process.isAlive()) {
      process.killTree();
    }
  }
}
