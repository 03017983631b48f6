package org.failoverdashboard.launcher;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.common.text.Resources;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.Lab;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabHosts;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.network.RegionLatency;
import picocli.CommandLine.Command;

/** Implements {@code ./failover demo}, which starts and monitors two clusters in six regions. */
@Command(
    name = "demo",
    description = "Start and monitor two clusters in six regions. Ctrl-C stops everything.",
    subcommands = DemoStatusCommand.class)
final class DemoCommand implements LauncherCommand {
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(100);
  private static final Duration WRITER_TIMEOUT = Duration.ofSeconds(2);
  private static final String WITHOUT_POSTGRES_WARNING =
      """
      WARNING: The demo cannot check its hosts or report lost transactions, because the bundled
      PostgreSQL lacks psql, pg_rewind and pg_waldump. Failover works. For the full demo on Linux,
      install PostgreSQL 15 to 18 (sudo apt-get install postgresql) and start it again.\
      """;

  @Override
  public boolean isUnprivileged() {
    return true;
  }

  @Override
  public void run(CommandContext commandContext) {
    Path demoDirectory = DemoDirectory.lockAndClear(commandContext);
    LabDashboard demo =
        LabDashboard.starting(
            new LabDashboard.Options(
                commandContext.repository(),
                demoDirectory,
                commandContext.httpPort(),
                commandContext.httpsPort(),
                forwardedSettings(commandContext)),
            commandContext.time());
    ShutdownHook.register("end-demo", demo::close);
    startDemo(demo, demoDirectory, commandContext.console());
    printInstructions(demo, commandContext);
    // Restarts a stalled instance. After any other exit, the clusters stay up for inspection.
    var _ = demo.program().liberty().awaitEnd();
    ShutdownHook.await();
  }

  /** Returns the few user settings that also apply to the demo. */
  private static Map<String, String> forwardedSettings(CommandContext commandContext) {
    Map<String, String> settings = new HashMap<>(commandContext.variables());
    settings.keySet().retainAll(Set.of("FAILOVER_HTTP_HOST", "FAILOVER_HTTPS_HOST"));
    settings.put("FAILOVER_METRICS_PASSWORD", metricsPassword(commandContext));
    return settings;
  }

  /** Stored outside the demo directory, so that a Prometheus configuration survives restarts. */
  private static String metricsPassword(CommandContext commandContext) {
    return commandContext
        .variables()
        .getOrDefault(
            "FAILOVER_METRICS_PASSWORD",
            InstallationSecrets.in(DemoDirectory.ofMetrics(commandContext)).passwordOf("metrics"));
  }

  private static void startDemo(LabDashboard demo, Path demoDirectory, CliConsole console) {
    Optional<Path> postgres = LabHosts.findPostgres();
    List<LabSpec> specs =
        Stream.of(DemoTopology.orders(demoDirectory), DemoTopology.catalog(demoDirectory))
            .map(spec -> postgres.map(spec::installedIn).orElse(spec))
            .toList();
    console.step(
        "Starting two PostgreSQL clusters, seven servers",
        () -> {
          Lab lab = demo.startLab(specs);
          if (postgres.isPresent()) {
            LabHosts.install(
                lab, demoDirectory, setupScript("failover-host.sh"), setupScript("rejoin.sh"));
          }
        });
    for (LabCluster cluster : demo.lab().clusters()) {
      RegionLatency.apply(cluster, DemoTopology.INSTANCE_REGION);
    }
    demo.lab().startWriters(WRITE_INTERVAL, WRITER_TIMEOUT);
    console.step("Starting Failover Dashboard in Open Liberty", demo::awaitReady);
    console.step(
        "Registering the clusters", () -> demo.importInventory(DemoTopology::withLagWarning));
    console.step("Waiting for all standbys to stream", demo::awaitHealthy);
    if (postgres.isPresent()) {
      console.step("Checking the hosts", demo::awaitVerified);
    } else {
      console.print(WITHOUT_POSTGRES_WARNING);
    }
  }

  /** Returns a script that {@code failover setup} installs on database hosts. */
  private static String setupScript(String name) {
    return Resources.text(DemoCommand.class, "/org/failoverdashboard/client/setup/" + name);
  }

  private static void printInstructions(LabDashboard demo, CommandContext commandContext) {
    CliConsole console = commandContext.console();
    URI dashboardUri = demo.program().uri();
    console.print("");
    console.print(DemoStatusCommand.formatTable(demo.lab().status()));
    console.print(
        """
        Open %s and sign in: user admin, password %s

        Then kill the primary of orders and watch the failover:  kill -9 %s
        (its process id changes with every failover: ./failover demo status shows it)

        Command line:  ./failover list --data %s
        Prometheus metrics:  curl -k -u metrics:%s %s/metrics

        Ctrl-C stops the demo and everything it started.
        """
            .formatted(
                dashboardUri,
                demo.program().adminPassword(),
                DemoStatusCommand.primaryPid(demo.lab().status()),
                DemoDirectory.of(commandContext),
                demo.program().metricsPassword(),
                commandContext.httpsUri()));
  }
}
