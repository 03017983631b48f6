package org.failoverdashboard.bench.history;

import com.zaxxer.hikari.HikariDataSource;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.Measurements;
import org.failoverdashboard.embedded.DiskSpace;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.ShutdownHook;
import org.flywaydb.core.Flyway;
import picocli.CommandLine.Option;

/**
 * Measures history write throughput and query latency for {@code ./failover bench history}. It uses
 * a dedicated PostgreSQL server with durable commits and one writer each for events and samples.
 */
public final class HistoryBench {
  private static final long REQUIRED_DISK_MB = 4_000;

  /** With indexes, and what a checkpoint leaves of the WAL; more than was ever measured. */
  private static final int BYTES_PER_EVENT = 1_500;

  private static final int BYTES_PER_SAMPLE = 150;
  private static final long MEGABYTE = 1_000_000;

  static final class Options {
    /** The least time for which events, and then samples, are written. */
    @Option(names = "--seconds")
    Duration seconds = Duration.ofSeconds(60);

    @Option(names = "--nodes")
    int nodes = 10_000;

    /** The least number of events to write. */
    @Option(names = "--events")
    int events = 1;

    /** The samples that exist before any is written. */
    @Option(names = "--samples")
    int samples = 1;

    @Option(names = "--days")
    int days = 90;

    @Option(names = "--audit")
    int audit;
  }

  private HistoryBench() {}

  public static void run(List<String> arguments, CommandContext context) {
    Options options = BenchOptions.parse(new Options(), arguments);
    Path directory = BenchSetup.directory(context, "bench-history", "The history benchmark");
    long bytes =
        (long) Math.max(options.events, options.audit) * BYTES_PER_EVENT
            + (long) options.samples * BYTES_PER_SAMPLE;
    DiskSpace.require(directory, REQUIRED_DISK_MB + bytes / MEGABYTE, "The history benchmark");

    PostgresServer server =
        new PostgresServer(
            PostgresSettings.of(
                    "bench", directory.resolve("control"), PortAllocator.shared().next(), "bench")
                .with(Map.of("shared_buffers", "64MB")),
            context.time());
    ShutdownHook.register("stop-postgres", server::close);
    context.console().step("Starting PostgreSQL", server::start);
    Flyway.configure().dataSource(server.dataSource()).load().migrate();

    Measurements measurements = new Measurements();
    // Opening a connection would take longer than what is measured.
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setDataSource(server.dataSource());
      if (options.audit > 0) {
        new AuditTrial(pool, measurements, context).run(options.audit);
      } else {
        new HistoryTrial(pool, options, measurements, context).run();
      }
    } catch (SQLException e) {
      throw new LauncherException("The benchmark's database failed: " + e.getMessage(), e);
    } finally {
      server.stop(StopMode.IMMEDIATE);
    }
    measurements.report(context, options.audit > 0 ? "history-audit" : "history");
    if (!measurements.meetsTargets()) {
      throw new LauncherException("A performance target was missed.");
    }
  }
}
