package org.failoverdashboard.bench.failover;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabPgBouncer;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.ShutdownHook;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.edits.PoolerForm;
import picocli.CommandLine.Option;

/**
 * Measures switchovers as 50 pgbench clients see them through two PgBouncers, for {@code ./failover
 * bench clients}.
 */
public final class ClientsBench {
  private static final String CLUSTER_API_PATH = "/api/v1/clusters/bench";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /**
   * @param stallsMs the longest transaction of each switchover, in ascending order
   */
  record Result(String route, long transactions, List<Long> stallsMs) {}

  private final CommandContext context;
  private final Path directory;
  private final LabDashboard dashboard;
  private final LabCluster cluster;
  private long transactionCount;

  private ClientsBench(CommandContext context) {
    this.context = context;
    directory = BenchSetup.directory(context, "bench", "A benchmark");
    PortAllocator ports = PortAllocator.shared();
    dashboard =
        LabDashboard.start(
            new LabDashboard.Options(
                context.repository(),
                directory,
                ports.next(),
                ports.next(),
                Map.of("FAILOVER_AGENT_PORT", String.valueOf(ports.next()))),
            List.of(
                LabSpec.synchronous("bench", directory.resolve("bench"), FailoverBench.REGIONS)
                    .withoutProxies()),
            UnaryOperator.identity(),
            context.time());
    ShutdownHook.register("end-bench", dashboard::close);
    cluster = dashboard.lab().clusters().getFirst();
  }

  static final class Options {
    @Option(names = "--runs")
    int runs = 20;

    @Option(names = "--settle")
    Duration settle = Duration.ofSeconds(30);
  }

  public static void run(List<String> arguments, CommandContext context) {
    Options options = BenchOptions.parse(new Options(), arguments);
    int runCount = options.runs;
    Duration settleTime = options.settle;
    if (!Files.exists(Path.of("/usr/sbin/pgbouncer"))
        || !Files.exists(Path.of("/usr/sbin/haproxy"))
        || !Files.exists(Path.of("/usr/bin/pgbench"))) {
      throw new LauncherException(
          "This benchmark needs the Debian packages pgbouncer, haproxy and postgresql.");
    }
    context.console().print("Starting Failover Dashboard and three servers");
    ClientsBench bench = new ClientsBench(context);
    context.pause(settleTime);
    try {
      bench.measure(runCount);
    } catch (IOException e) {
      throw new LauncherException("The benchmark failed: " + e.getMessage(), e);
    }
  }

  private void measure(int runs) throws IOException {
    new SqlClient(
            () -> cluster.primary().orElseThrow().server().connect(cluster.writer().database()))
        .execute("create table public.load (client int)", "grant all on public.load to public");
    HostPort proxy = new HostPort("127.0.0.1", PortAllocator.shared().next());
    ChildProcess haproxy = startHaproxy(proxy);
    try {
      ResultFile.write(
          context,
          "clients",
          List.of(measure("direct", LabNode::address, runs), measure("haproxy", _ -> proxy, runs)));
    } finally {
      haproxy.killTree();
    }
  }

  private Result measure(String route, Function<LabNode, HostPort> backend, int runs)
      throws IOException {
    try (LabPgBouncer firstPooler = new LabPgBouncer(directory, cluster, backend);
        LabPgBouncer secondPooler = new LabPgBouncer(directory, cluster, backend)) {
      importPoolers(
          List.of(
              firstPooler.form(route.equals("direct")), secondPooler.form(route.equals("direct"))));
      transactionCount = 0;
      List<Long> stallsMs = new ArrayList<>();
      for (int run = 1; run <= runs; run++) {
        dashboard.awaitHealthy();
        stallsMs.add(
            switchOver(
                Files.createDirectory(directory.resolve(route + run)),
                List.of(firstPooler, secondPooler)));
        context.console().print("%s %d: stall %d ms".formatted(route, run, stallsMs.getLast()));
      }
      Collections.sort(stallsMs);
      context
          .console()
          .print(
              "%s: %d switchovers, %d transactions, none failed; median stall %d ms, worst %d ms"
                  .formatted(
                      route, runs, transactionCount, stallsMs.get(runs / 2), stallsMs.getLast()));
      importPoolers(List.of());
      return new Result(route, transactionCount, stallsMs);
    }
  }

  /** Uses the configuration from the Connect panel. */
  private ChildProcess startHaproxy(HostPort address) throws IOException {
    String configText =
        dashboard.client().get(CLUSTER_API_PATH + "/clients").findValuesAsText("text").stream()
            .filter(it -> it.startsWith("listen "))
            .findFirst()
            .orElseThrow();
    Path configFile =
        Files.writeString(
            directory.resolve("haproxy.cfg"),
            "global\n  maxconn 200\n"
                + configText
                    .replace("bind :5432", "bind " + address)
                    .replace("DASHBOARD_HOST", "127.0.0.1"));
    ProcessUser.detect().chown(configFile);
    return ChildProcess.start(
        ProcessUser.detect(),
        List.of("/usr/sbin/haproxy", "-db", "-f", configFile.toString()),
        Map.of(),
        directory,
        directory.resolve("haproxy.log"));
  }

  private void importPoolers(List<PoolerForm> poolers) {
    dashboard.importInventory(inventory ->
        new InventoryForm(
            inventory.regions(),
            List.of(
                new ClusterForm(
                    "bench", null, null, null, null, null, poolers, null, null, null))));
    await(
        "the poolers lead to the primary",
        () ->
            fetchJson(CLUSTER_API_PATH + "/clients").findValues("routed_to").stream()
                    .filter(JsonNode::isTextual)
                    .count()
                == poolers.size());
  }

  /** Returns the longest transaction in milliseconds, and fails if any transaction did. */
  private long switchOver(Path workDirectory, List<LabPgBouncer> poolers) throws IOException {
    ProcessUser.detect().chown(workDirectory);
    ProcessUser.detect()
        .chown(
            Files.writeString(
                workDirectory.resolve("load.sql"),
                "begin;\ninsert into public.load values (:client_id);\ncommit;\n"));
    List<ChildProcess> loadProcesses = new ArrayList<>();
    for (LabPgBouncer pooler : poolers) {
      loadProcesses.add(startPgbench(workDirectory, pooler));
    }
    await(
        "pgbench runs",
        () ->
            loadProcesses.stream()
                .allMatch(it -> !it.isAlive() || it.logTail().split("progress:", -1).length > 2));
    JsonNode response =
        dashboard
            .client()
            .send("POST", CLUSTER_API_PATH + "/switchover", "{\"reason\":\"benchmark\"}")
            .body();
    if (!response.path("operation").has("id")) {
      throw new IOException("the switchover was not accepted: " + response);
    }
    String operationPath = "/api/v1/operations/" + response.path("operation").path("id").asText();
    await("the switchover ends", () -> fetchJson(operationPath).hasNonNull("ended_at"));
    if (!fetchJson(operationPath).path("state").asText().equals("COMPLETED")) {
      throw new IOException("the switchover failed: " + fetchJson(operationPath));
    }
    context.pause(Duration.ofSeconds(1));
    for (ChildProcess loadProcess : loadProcesses) {
      // The alarm ends the run as its time limit would, after the open transactions.
      new ProcessBuilder("sh", "-c", "kill -ALRM " + loadProcess.pid()).start();
      if (!loadProcess.awaitExit(TIMEOUT) || loadProcess.exitCode() != 0) {
        throw new IOException("a transaction failed: " + loadProcess.logTail());
      }
    }
    return longestTransaction(workDirectory);
  }

  private ChildProcess startPgbench(Path workDirectory, LabPgBouncer pooler) throws IOException {
    return ChildProcess.start(
        ProcessUser.detect(),
        List.of(
            "/usr/bin/pgbench",
            "-nl",
            "-c25",
            "-R250",
            "-T600",
            "-P1",
            "-fload.sql",
            "-h127.0.0.1",
            "-p" + pooler.port(),
            "-U" + cluster.writer().user(),
            LabPgBouncer.DATABASE),
        Map.of("PGPASSWORD", cluster.writer().password()),
        workDirectory,
        workDirectory.resolve(pooler.port() + ".out"));
  }

  private long longestTransaction(Path workDirectory) throws IOException {
    long longestDuration = 0;
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(workDirectory, "pgbench_log.*")) {
      for (Path logFile : logs) {
        for (String line : Files.readAllLines(logFile)) {
          // The latency minus the schedule lag, in microseconds.
          String[] columns = line.split(" ", -1);
          longestDuration =
              Math.max(longestDuration, Long.parseLong(columns[2]) - Long.parseLong(columns[6]));
          transactionCount++;
        }
      }
    }
    return longestDuration / 1_000;
  }

  private void await(String description, BooleanSupplier condition) {
    if (!context.await(TIMEOUT, Duration.ofMillis(200), condition)) {
      throw new LauncherException("Timed out waiting until " + description + ".");
    }
  }

  private JsonNode fetchJson(String path) {
    return dashboard.client().get(path);
  }
}
