package org.failoverdashboard.web.region;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.DashboardClient.Answer;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.web.Programs;

/**
 * The program with five clusters whose primaries all stand in {@link #HOME}: {@code ledger},
 * synchronous over three regions, {@code search}, {@code shop} and {@code stock}, asynchronous over
 * two, and {@code alone}, which has nowhere to go. It is started once for all tests of a JVM, and
 * ends with it; a test begins with {@link #allAtHome}.
 */
public final class Regions {
  public static final String HOME = "eu-central-1";
  static final String NEAR = "eu-west-1";
  static final String FAR = "us-east-1";

  /** An old primary is copied before its cluster comes home, and the machine may be busy. */
  public static final Duration LIMIT = Duration.ofMinutes(5);

  private final Path directory;
  private final LabDashboard program;

  private Regions(Path directory, LabDashboard program, Time time) {
    this.directory = directory;
    this.program = program;
  }

  /** Holds the one there is; initialised when the first test asks. */
  private static final class Holder {
    private static final Regions REGIONS = start(new SystemTime());
  }

  public static Regions get() {
    return Holder.REGIONS;
  }

  private static Regions start(Time time) {
    Path directory = TempDirectories.passable("failover-regions");
    LabDashboard.Options options =
        Programs.inLab(directory, Map.of("FAILOVER_PASSWORD_ITERATIONS", "1000"));
    List<LabSpec> specs =
        List.of(
            LabSpec.asynchronous("alone", directory.resolve("alone"), HOME),
            LabSpec.synchronous("ledger", directory.resolve("ledger"), HOME, NEAR, FAR),
            LabSpec.asynchronous("search", directory.resolve("search"), HOME, NEAR),
            LabSpec.asynchronous("shop", directory.resolve("shop"), HOME, FAR),
            LabSpec.asynchronous("stock", directory.resolve("stock"), HOME, FAR));
    Regions started =
        new Regions(
            directory, LabDashboard.start(options, specs, Programs::withoutCoolDown, time), time);
    Runtime.getRuntime().addShutdownHook(new Thread(started::end));
    return started;
  }

  public LabDashboard program() {
    return program;
  }

  DashboardClient client() {
    return program.client();
  }

  /** What is said of a move. */
  JsonNode move(String id) {
    return client().get("/api/v1/moves/" + id);
  }

  static String region(LabCluster cluster) {
    return cluster.primary().map(LabNode::region).orElse("nowhere");
  }

  Answer order(String what, String body) {
    return client().send("POST", "/api/v1/regions/" + HOME + "/" + what, body);
  }

  /** Whatever became of the test before: every server runs, and every primary is at home. */
  public void allAtHome() {
    for (LabCluster cluster : program.lab().clusters()) {
      cluster.nodes().forEach(node -> node.replicationProxy().heal());
      Eventually.holds("a primary of " + cluster.name(), () -> cluster.primary().isPresent());
      cluster.nodes().stream()
          .filter(node -> !node.server().isRunning())
          .forEach(node -> cluster.rejoin(node.name(), cluster.primary().orElseThrow().name()));
    }
    String next = "{\"reason\": \"the next test\"}";
    Eventually.holds(
        "nobody to leave any more",
        LIMIT,
        () -> !order("return", next).body().path("detail").asText().contains("are leaving"));
    for (LabCluster cluster : program.lab().clusters()) {
      Eventually.holds(cluster.name() + " at home", LIMIT, () -> region(cluster).equals(HOME));
    }
    program.awaitHealthy();
  }

  private void end() {
    program.close();
    TempDirectories.delete(directory);
  }
}
