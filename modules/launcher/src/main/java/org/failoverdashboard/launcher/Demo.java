package org.failoverdashboard.launcher;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.failoverdashboard.embedded.ProgramSecrets;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabProgram;
import org.failoverdashboard.lab.network.Latency;

/** Implements {@code ./failover demo}, which starts and monitors two clusters in six regions. */
final class Demo {
  private static final Duration WRITE_EVERY = Duration.ofMillis(100);
  private static final Duration WRITER_PATIENCE = Duration.ofSeconds(2);

  private Demo() {}

  static void run(List<String> arguments, Environment environment) {
    if (arguments.equals(List.of("status"))) {
      DemoStatus.run(environment);
      return;
    }
    if (!Arguments.parse(arguments, Set.of()).words().isEmpty()) {
      throw new LauncherException("Usage: ./failover demo [status]");
    }
    Path directory = directory(environment);
    StateDirectory.takeEmpty(directory, "The demo");
    LabProgram demo =
        LabProgram.starting(
            new LabProgram.Options(
                environment.repository(),
                directory,
                environment.httpPort(),
                environment.httpsPort(),
                told(environment)),
            environment.time());
    Ending.closes("end-demo", demo::close);
    bringUp(demo, directory, environment.console());
    sayHowToTry(demo, environment);
    Ending.await();
  }

  static Path directory(Environment environment) {
    return StateDirectory.of(environment.repository(), "demo");
  }

  /** Returns the few user settings that also apply to the demo. */
  private static Map<String, String> told(Environment environment) {
    Map<String, String> told = new HashMap<>(environment.variables());
    told.keySet().retainAll(Set.of("FAILOVER_HTTP_HOST", "FAILOVER_HTTPS_HOST"));
    told.put("FAILOVER_METRICS_PASSWORD", metricsPassword(environment));
    return told;
  }

  /** Stored outside the demo directory, so that a Prometheus configuration survives restarts. */
  private static String metricsPassword(Environment environment) {
    return environment
        .variables()
        .getOrDefault(
            "FAILOVER_METRICS_PASSWORD",
            ProgramSecrets.in(StateDirectory.of(environment.repository(), "demo-metrics"))
                .passwordOf("metrics"));
  }

  private static void bringUp(LabProgram demo, Path directory, Console console) {
    console.step(
        "Starting two PostgreSQL clusters, seven servers",
        () ->
            demo.startLab(
                List.of(DemoTopology.orders(directory), DemoTopology.catalog(directory))));
    for (LabCluster cluster : demo.lab().clusters()) {
      Latency.apply(cluster, DemoTopology.OBSERVER_REGION);
    }
    demo.lab().startWriters(WRITE_EVERY, WRITER_PATIENCE);
    console.step("Starting Failover Dashboard in Open Liberty", demo::awaitReady);
    console.step("Registering the clusters", () -> demo.importInventory(UnaryOperator.identity()));
    console.step("Waiting for all standbys to stream", demo::awaitHealthy);
  }

  private static void sayHowToTry(LabProgram demo, Environment environment) {
    Console console = environment.console();
    URI page = demo.program().uri();
    console.say("");
    console.say(DemoStatus.table(demo.lab().status()));
    console.say(
        """
        Open %s and sign in: user admin, password %s

        Then kill the primary of orders and watch the failover:  kill -9 %s
        (its process id changes with every failover: ./failover demo status shows it)

        Prometheus metrics:  curl -k -u metrics:%s %s/metrics

        Ctrl-C stops the demo and everything it started.
        """
            .formatted(
                page,
                demo.program().adminPassword(),
                DemoStatus.primaryPid(demo.lab().status()),
                demo.program().metricsPassword(),
                environment.https()));
  }
}
