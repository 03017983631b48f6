package org.failoverdashboard.bench.crashes;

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
  private static final int MAX_UPTIME_MS = 4_000;
  private static final int MAX_DOWNTIME_MS = 600;
  private static final Duration FLUSH_TIMEOUT = Duration.ofMinutes(2);

  private final Path journalPath;
  private final CommandContext commandContext;
  private final long seed;
  private final SplittableRandom random;
  private final PostgresServer server;
  private final Set<UUID> acknowledgedIds = ConcurrentHashMap.newKeySet();
  private final List<Thread> readerThreads = new ArrayList<>();
  private int recorderKills;
  private int databaseKills;

  public RecorderCrashTrial(Path directory, long seed, CommandContext commandContext) {
    this.journalPath = directory.resolve("journal");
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
      Process recorderProcess = startRecorder();
      for (int i = 0; i < kills; i++) {
        commandContext.pause(Duration.ofMillis(200 + random.nextInt(MAX_UPTIME_MS)));
        recorderProcess = killRandomProcess(recorderProcess);
      }
      awaitAcknowledgment();
      stopRecorder(recorderProcess);
      return buildResult();
    } catch (SQLException | IOException e) {
      throw new LauncherException("The benchmark failed: " + e.getMessage(), e);
    } finally {
      server.stop(StopMode.IMMEDIATE);
    }
  }

  /** On a busy machine all lives may have been too short for one. */
  private void awaitAcknowledgment() {
    commandContext.await(FLUSH_TIMEOUT, Duration.ofMillis(50), () -> !acknowledgedIds.isEmpty());
  }

  /** Now and then both. */
  private Process killRandomProcess(Process recorderProcess) {
    int killChoice = random.nextInt(5);
    Process currentRecorder = recorderProcess;
    if (killChoice < 3) {
      currentRecorder.destroyForcibly();
      // Its journal is free only once it is gone.
      currentRecorder.onExit().join();
      recorderKills++;
    }
    if (killChoice > 1) {
      server.killHost();
      databaseKills++;
    }
    commandContext.pause(Duration.ofMillis(random.nextInt(MAX_DOWNTIME_MS)));
    if (killChoice < 3) {
      currentRecorder = startRecorder();
    }
    if (killChoice > 1) {
      commandContext.pause(Duration.ofMillis(random.nextInt(MAX_DOWNTIME_MS)));
      restartDatabase();
    }
    return currentRecorder;
  }

  /** Dying children may hold the shared memory a moment longer. */
  private void restartDatabase() {
    long deadlineNanos = commandContext.time().nanoTime() + Duration.ofSeconds(30).toNanos();
    while (true) {
      try {
        server.start();
        return;
      } catch (EmbeddedServerException e) {
        if (commandContext.time().nanoTime() > deadlineNanos) {
          throw e;
        }
        commandContext.pause(Duration.ofMillis(100));
      }
    }
  }

  private Process startRecorder() {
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
            journalPath.toString());
    builder.redirectError(ProcessBuilder.Redirect.DISCARD);
    try {
      Process process = builder.start();
      readerThreads.add(Thread.ofPlatform().daemon().start(() -> readAcknowledgments(process)));
      return process;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot start the recorder process", e);
    }
  }

  /** A line that was cut off by the kill is no answer. */
  private void readAcknowledgments(Process process) {
    try (BufferedReader reader = process.inputReader(StandardCharsets.US_ASCII)) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        if (line.length() == 36) {
          acknowledgedIds.add(UUID.fromString(line));
        }
      }
    } catch (IOException streamClosed) {
      // What it said until then is heard.
    }
  }

  private void stopRecorder(Process recorderProcess) throws IOException {
    recorderProcess.getOutputStream().close();
    try {
      if (!recorderProcess.waitFor(FLUSH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        recorderProcess.destroyForcibly();
        throw new LauncherException("Pending events were not written within " + FLUSH_TIMEOUT);
      }
      for (Thread thread : readerThreads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      recorderProcess.destroyForcibly();
      throw new LauncherException("Interrupted", e);
    }
  }

  private CrashTrialResult buildResult() throws SQLException {
    List<UUID> storedIds =
        Sql.list(server.dataSource(), "select id from event", row -> row.getObject(1, UUID.class));
    Set<UUID> distinctIds = new HashSet<>(storedIds);
    Set<UUID> missingIds = new HashSet<>(acknowledgedIds);
    missingIds.removeAll(distinctIds);
    int duplicateCount = storedIds.size() - distinctIds.size();
    boolean historyIntact = StandaloneHistory.verify(server.dataSource(), null).intact();
    return new CrashTrialResult(
        seed,
        recorderKills,
        databaseKills,
        acknowledgedIds.size(),
        0,
        storedIds.size(),
        missingIds.size(),
        duplicateCount,
        historyIntact);
  }
}
