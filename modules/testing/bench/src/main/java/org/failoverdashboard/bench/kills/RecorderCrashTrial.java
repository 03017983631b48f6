package org.failoverdashboard.bench.kills;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.EmbeddedServerException;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.history.api.StandaloneHistory;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.flywaydb.core.Flyway;

/** Kills the event recorder or the control database at random times and checks for lost events. */
public final class RecorderCrashTrial {
  private static final String PASSWORD = "killed";
  private static final int LONGEST_LIFE_MS = 4_000;
  private static final int LONGEST_DEATH_MS = 600;
  private static final Duration LAST_WRITES = Duration.ofMinutes(2);

  private final Path journal;
  private final CommandContext commandContext;
  private final long seed;
  private final SplittableRandom random;
  private final PostgresServer server;
  private final Set<UUID> answered = ConcurrentHashMap.newKeySet();
  private final List<Thread> hearing = new ArrayList<>();
  private int programKills;
  private int databaseKills;

  public RecorderCrashTrial(Path directory, long seed, CommandContext commandContext) {
    this.journal = directory.resolve("journal");
    this.commandContext = commandContext;
    this.seed = seed;
    this.random = new SplittableRandom(seed);
    this.server =
        new PostgresServer(
            PostgresSettings.of(
                    "killed", directory.resolve("control"), PortAllocator.shared().next(), PASSWORD)
                .with(Map.of("shared_buffers", "64MB")),
            commandContext.time());
  }

  /** Kills so often, and leaves nothing running. */
  public CrashTrialResult run(int kills) {
    try {
      server.start();
      Flyway.configure().dataSource(server.dataSource()).load().migrate();
      Process program = start();
      for (int i = 0; i < kills; i++) {
        commandContext.pause(Duration.ofMillis(200 + random.nextInt(LONGEST_LIFE_MS)));
        program = killOne(program);
      }
      awaitAnswer();
      end(program);
      return counted();
    } catch (SQLException | IOException e) {
      throw new LauncherException("The benchmark failed: " + e.getMessage(), e);
    } finally {
      server.stop(StopMode.IMMEDIATE);
    }
  }

  /** On a busy machine all lives may have been too short for one. */
  private void awaitAnswer() {
    commandContext.await(LAST_WRITES, Duration.ofMillis(50), () -> !answered.isEmpty());
  }

  /** Now and then both. */
  private Process killOne(Process program) {
    int which = random.nextInt(5);
    Process running = program;
    if (which < 3) {
      running.destroyForcibly();
      // Its journal is free only once it is gone.
      running.onExit().join();
      programKills++;
    }
    if (which > 1) {
      server.killHost();
      databaseKills++;
    }
    commandContext.pause(Duration.ofMillis(random.nextInt(LONGEST_DEATH_MS)));
    if (which < 3) {
      running = start();
    }
    if (which > 1) {
      commandContext.pause(Duration.ofMillis(random.nextInt(LONGEST_DEATH_MS)));
      startAgain();
    }
    return running;
  }

  /** Dying children may hold the shared memory a moment longer. */
  private void startAgain() {
    long limit = commandContext.time().nanoTime() + Duration.ofSeconds(30).toNanos();
    while (true) {
      try {
        server.start();
        return;
      } catch (EmbeddedServerException e) {
        if (commandContext.time().nanoTime() > limit) {
          throw e;
        }
        commandContext.pause(Duration.ofMillis(100));
      }
    }
  }

  private Process start() {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            RecorderProcess.class.getName(),
            server.jdbcUrl("postgres"),
            PASSWORD,
            journal.toString());
    builder.redirectError(ProcessBuilder.Redirect.DISCARD);
    try {
      Process process = builder.start();
      hearing.add(Thread.ofPlatform().daemon().start(() -> hear(process)));
      return process;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot start the recorder process", e);
    }
  }

  /** A line that was cut off by the kill is no answer. */
  private void hear(Process process) {
    try (BufferedReader reader = process.inputReader(StandardCharsets.US_ASCII)) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        if (line.length() == 36) {
          answered.add(UUID.fromString(line));
        }
      }
    } catch (IOException killed) {
      // What it said until then is heard.
    }
  }

  private void end(Process program) throws IOException {
    program.getOutputStream().close();
    try {
      if (!program.waitFor(LAST_WRITES.toMillis(), TimeUnit.MILLISECONDS)) {
        program.destroyForcibly();
        throw new LauncherException("Pending events were not written within " + LAST_WRITES);
      }
      for (Thread thread : hearing) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      program.destroyForcibly();
      throw new LauncherException("Interrupted", e);
    }
  }

  private CrashTrialResult counted() throws SQLException {
    List<UUID> stored =
        Sql.list(server.dataSource(), "select id from event", row -> row.getObject(1, UUID.class));
    Set<UUID> distinct = new HashSet<>(stored);
    Set<UUID> left = new HashSet<>(answered);
    left.removeAll(distinct);
    int twice = stored.size() - distinct.size();
    boolean holds = StandaloneHistory.verify(server.dataSource(), null).intact();
    return new CrashTrialResult(
        seed,
        programKills,
        databaseKills,
        answered.size(),
        0,
        stored.size(),
        left.size(),
        twice,
        holds);
  }
}
