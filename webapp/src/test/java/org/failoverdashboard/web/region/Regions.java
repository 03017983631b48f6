package org.failoverdashboard.web.region;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.DashboardClient.Answer;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.web.Programs;

/**
 * The program with five clusters whose primaries all stand in {@link #HOME_REGION}: {@code ledger},
 * synchronous over three regions, {@code search}, {@code shop} and {@code stock}, asynchronous over
 * two, and {@code alone}, which has nowhere to go. It is started once for all tests of a JVM, and
 * ends with it; a test begins with {@link #restorePrimaries}.
 */
public final class Regions {
  public static final String HOME_REGION = "eu-central-1";
  static final String NEAR_REGION = "eu-west-1";
  static final String FAR_REGION = "us-east-1";

  /** An old primary is copied before its cluster comes home, and the machine may be busy. */
  public static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final LabDashboard dashboard;

  private Regions() {
    Deployment deployment = Deployment.temporary(Programs.REPOSITORY);
    Path directory = deployment.directory();
    List<LabSpec> specs =
        List.of(
            LabSpec.asynchronous("alone", directory.resolve("alone"), HOME_REGION),
            LabSpec.synchronous(
                "ledger", directory.resolve("ledger"), HOME_REGION, NEAR_REGION, FAR_REGION),
            LabSpec.asynchronous("search", directory.resolve("search"), HOME_REGION, NEAR_REGION),
            LabSpec.asynchronous("shop", directory.resolve("shop"), HOME_REGION, FAR_REGION),
            LabSpec.asynchronous("stock", directory.resolve("stock"), HOME_REGION, FAR_REGION));
    dashboard =
        deployment.startLab(
            Map.of("FAILOVER_PASSWORD_ITERATIONS", "1000"), specs, Programs::withoutCoolDown);
  }

  /** Holds the one there is; initialised when the first test asks. */
  private static final class Holder {
    private static final Regions REGIONS = new Regions();
  }

  public static Regions get() {
    return Holder.REGIONS;
  }

  public LabDashboard dashboard() {
    return dashboard;
  }

  DashboardClient client() {
    return dashboard.client();
  }

  /** What is said of a move. */
  JsonNode move(String id) {
    return client().get("/api/v1/moves/" + id);
  }

  static String primaryRegion(LabCluster cluster) {
    return cluster.primary().map(LabNode::region).orElse("nowhere");
  }

  Answer requestMove(String action, String body) {
    return client().send("POST", "/api/v1/regions/" + HOME_REGION + "/" + action, body);
  }

  /** Whatever became of the test before: every server runs, and every primary is at home. */
  public void restorePrimaries() {
    for (LabCluster cluster : dashboard.lab().clusters()) {
      cluster.nodes().forEach(node -> node.replicationProxy().heal());
      Eventually.holds("a primary of " + cluster.name(), () -> cluster.primary().isPresent());
      cluster.nodes().stream()
          .filter(node -> !node.server().isRunning())
          .forEach(node -> cluster.rejoin(node.name(), cluster.primary().orElseThrow().name()));
    }
    String next = "{\"reason\": \"the next test\"}";
    Eventually.holds(
        "the evacuation to end",
        TIMEOUT,
        () -> !requestMove("return", next).body().path("detail").asText().contains("are leaving"));
    // The lab queries its servers as a superuser, which would block the failback's switchovers.
    Eventually.holds(
        "the end of the failback",
        TIMEOUT,
        () ->
            client()
                .get("/api/v1/moves?kind=RETURN")
                .path("items")
                .valueStream()
                .allMatch(move -> move.hasNonNull("ended_at")));
    for (LabCluster cluster : dashboard.lab().clusters()) {
      Eventually.holds(
          cluster.name() + " at home", TIMEOUT, () -> primaryRegion(cluster).equals(HOME_REGION));
    }
    dashboard.awaitHealthy();
  }
}
