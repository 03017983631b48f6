package org.failoverdashboard.bench.history;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.bench.crashes.CrashTrialResult;
import org.failoverdashboard.bench.crashes.InstanceCrashTrial;
import org.failoverdashboard.bench.history.AuditTrial.AuditResult;
import org.failoverdashboard.embedded.DiskSpace;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.ShutdownHook;
import org.flywaydb.core.Flyway;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Measures history write throughput and query latency for {@code ./failover bench history}. It uses
 * a dedicated PostgreSQL server with durable commits and one writer each for events and samples.
 */
public record HistoryBench(
    HistoryBench.Options options, Path directory, CommandContext commandContext) {
  private static final long REQUIRED_DISK_MB = 4_000;

  /** With indexes, and what a checkpoint leaves of the WAL; more than was ever measured. */
  private static final int BYTES_PER_EVENT = 1_500;

  private static final int BYTES_PER_SAMPLE = 150;
  private static final long MEGABYTE = 1_000_000;

  static final class Options {
    @Option(names = "--seconds")
    Duration seconds = Duration.ofSeconds(60);

    @Option(names = "--nodes")
    int nodes = 10_000;

    @Option(names = "--events")
    int events = 1;

    @Option(names = "--samples")
    int samples = 1;

    @Option(names = "--days")
    int days = 90;

    @Option(names = "--audit")
    int audit;

    @Option(names = "--kills")
    int kills;

    @Option(names = "--seed")
    int seed = 1;
  }

  public static void run(List<String> arguments, CommandContext commandContext) {
    Options options = BenchOptions.parse(new Options(), arguments);
    Path directory = BenchSetup.directory(commandContext, "bench-history", "The history benchmark");
    DiskSpace.require(directory, REQUIRED_DISK_MB, "The history benchmark");
    HistoryBench bench = new HistoryBench(options, directory, commandContext);
    if (options.kills > 0) {
      bench.runCrashTrial();
    } else if (options.audit > 0) {
      bench.runAuditTrial();
    } else {
      bench.runHistoryTrial();
    }
  }

  private void runHistoryTrial() {
    HistoryTrial.Size size =
        new HistoryTrial.Size(options.seconds, options.nodes, options.events, options.samples);
    long bytes = (long) size.events() * BYTES_PER_EVENT + (long) size.samples() * BYTES_PER_SAMPLE;
    DiskSpace.require(directory, REQUIRED_DISK_MB + bytes / MEGABYTE, "The history benchmark");
    int days = options.days;
    HistoryResult result =
        withDatabase(
            controlDatabase -> new HistoryTrial(controlDatabase, size, commandContext).run(days));
    ResultFile.report(commandContext, "history", result, "\n" + result.formatTable());
    requireTargetsMet(result.meetsTargets());
  }

  private static void requireTargetsMet(boolean targetsMet) {
    if (!targetsMet) {
      throw new LauncherException("A performance target was missed.");
    }
  }

  private void runAuditTrial() {
    int eventCount = options.audit;
    DiskSpace.require(
        directory,
        REQUIRED_DISK_MB + (long) eventCount * BYTES_PER_EVENT / MEGABYTE,
        "The audit benchmark");
    AuditResult audit =
        withDatabase(
            controlDatabase -> new AuditTrial(controlDatabase, commandContext).run(eventCount));
    ResultFile.report(commandContext, "history-audit", audit, "\n" + audit.formatTable());
    requireTargetsMet(audit.meetsTargets());
  }

  private void runCrashTrial() {
    int killCount = options.kills;
    int seed = options.seed;
    CrashTrialResult result =
        commandContext
            .console()
            .stepWithResult(
                "Killing " + killCount + " times",
                () -> new InstanceCrashTrial(directory, seed, commandContext).run(killCount));
    ResultFile.report(commandContext, "history-kills", result, "\n" + result.table());
    if (!result.kept()) {
      throw new LauncherException("The durability check failed.");
    }
  }

  private interface Measuring<T> {
    T measure(DataSource controlDatabase) throws SQLException;
  }

  private <T> T withDatabase(Measuring<T> measuring) {
    PostgresServer server =
        new PostgresServer(
            PostgresSettings.of(
                    "bench", directory.resolve("control"), PortAllocator.shared().next(), "bench")
                .with(Map.of("shared_buffers", "64MB")),
            commandContext.time());
    ShutdownHook.register("stop-postgres", server::close);
    commandContext.console().step("Starting PostgreSQL", server::start);
    try {
      DataSource controlDatabase = new OneConnection(server.dataSource()).dataSource();
      Flyway.configure().dataSource(server.dataSource()).load().migrate();
      return measuring.measure(controlDatabase);
    } catch (SQLException e) {
      throw new LauncherException("The benchmark's database failed: " + e.getMessage(), e);
    } finally {
      server.stop(StopMode.IMMEDIATE);
    }
  }

  /**
   * The smallest pool: hands out the same connection again and again, as Failover Dashboard's pool
   * does in effect; opening one would take longer than what is measured. Used by one thread.
   */
  private static final class OneConnection {
    private final DataSource source;
    private @Nullable Connection connection;

    OneConnection(DataSource source) {
      this.source = source;
    }

    DataSource dataSource() {
      return proxy(
          DataSource.class,
          (method, arguments) ->
              method.getName().equals("getConnection")
                  ? borrowConnection()
                  : method.invoke(source, arguments));
    }

    private Connection borrowConnection() throws SQLException {
      if (connection == null) {
        connection = source.getConnection();
      }
      Connection openConnection = connection;
      return proxy(
          Connection.class,
          (method, arguments) ->
              method.getName().equals("close") ? null : method.invoke(openConnection, arguments));
    }

    private interface Call {
      @Nullable Object invoke(Method method, Object @Nullable [] arguments)
          throws ReflectiveOperationException, SQLException;
    }

    private static <T> T proxy(Class<T> type, Call call) {
      return type.cast(
          Proxy.newProxyInstance(
              OneConnection.class.getClassLoader(),
              new Class<?>[] {type},
              (_, method, arguments) -> {
                try {
                  return call.invoke(method, arguments);
                } catch (InvocationTargetException e) {
                  throw e.getCause() == null ? e : e.getCause();
                }
              }));
    }
  }
}
