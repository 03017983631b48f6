package org.failoverdashboard.bench.crashes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.EmbeddedServerException;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.history.standalone.StandaloneHistory;
import org.failoverdashboard.launcher.CommandContext;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Kills the event recorder or the control database at random times. {@code -Dhistory.kills} and
 * {@code -Dhistory.seed} vary the run.
 */
@Tag("storage")
class RecorderCrashTrialIT {
  private static final String PASSWORD = "killed";
  private static final int MAX_UPTIME_MS = 4_000;
  private static final int MAX_DOWNTIME_MS = 600;
  private static final Duration FLUSH_TIMEOUT = Duration.ofMinutes(2);

  private final Path directory = TempDirectories.passable("failover-kills");
  private final CommandContext commandContext = CommandContext.ofProcess();
  private final SplittableRandom random = new SplittableRandom(Long.getLong("history.seed", 1));
  private final PostgresServer server =
      new PostgresServer(
          PostgresSettings.of(
                  "killed", directory.resolve("control"), PortAllocator.shared().next(), PASSWORD)
              .with(Map.of("shared_buffers", "64MB")),
          commandContext.time());
  private final Set<UUID> acknowledgedIds = ConcurrentHashMap.newKeySet();
  private final List<Thread> readerThreads = new ArrayList<>();

  @AfterEach
  void cleanUp() {
    server.stop(StopMode.IMMEDIATE);
    TempDirectories.delete(directory);
  }

  @Test
  void acknowledgedEventsAreStoredOnceAfterKills() throws Exception {
    server.start();
    Flyway.configure().dataSource(server.dataSource()).load().migrate();
    Process recorder = startRecorder();
    try {
      for (int i = 0; i < Integer.getInteger("history.kills", 3); i++) {
        commandContext.pause(Duration.ofMillis(200 + random.nextInt(MAX_UPTIME_MS)));
        recorder = killRandomProcess(recorder);
      }
      // On a busy machine, every recorder may have been killed before its first event.
      Eventually.holds("an event is acknowledged", FLUSH_TIMEOUT, () -> !acknowledgedIds.isEmpty());
      recorder.getOutputStream().close();
      assertThat(recorder.waitFor(FLUSH_TIMEOUT)).as("pending events are written").isTrue();
      for (Thread thread : readerThreads) {
        thread.join();
      }
    } finally {
      recorder.destroyForcibly();
    }

    List<UUID> storedIds =
        Sql.list(server.dataSource(), "select id from event", row -> row.getObject(1, UUID.class));
    Set<UUID> distinctIds = Set.copyOf(storedIds);
    assertThat(storedIds.size() - distinctIds.size()).as("duplicates").isZero();
    assertThat(acknowledgedIds.stream().filter(id -> !distinctIds.contains(id))).isEmpty();
    assertThat(StandaloneHistory.verify(server.dataSource(), null).intact()).isTrue();
  }

  /** Now and then both. */
  private Process killRandomProcess(Process recorderProcess) throws IOException {
    int killChoice = random.nextInt(5);
    Process currentRecorder = recorderProcess;
    if (killChoice < 3) {
      currentRecorder.destroyForcibly();
      // Its journal is free only once it is gone.
      currentRecorder.onExit().join();
    }
    if (killChoice > 1) {
      server.killHost();
    }
    commandContext.pause(Duration.ofMillis(random.nextInt(MAX_DOWNTIME_MS)));
    if (killChoice < 3) {
      currentRecorder = startRecorder();
    }
    if (killChoice > 1) {
      commandContext.pause(Duration.ofMillis(random.nextInt(MAX_DOWNTIME_MS)));
      Eventually.holds("the database starts", this::tryStartDatabase);
    }
    return currentRecorder;
  }

  /** Dying children may hold the shared memory a moment longer. */
  private boolean tryStartDatabase() {
    try {
      server.start();
      return true;
    } catch (EmbeddedServerException e) {
      return false;
    }
  }

  private Process startRecorder() throws IOException {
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
            directory.resolve("journal").toString());
    builder.redirectError(ProcessBuilder.Redirect.DISCARD);
    Process process = builder.start();
    readerThreads.add(Thread.ofPlatform().daemon().start(() -> readAcknowledgments(process)));
    return process;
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
}
