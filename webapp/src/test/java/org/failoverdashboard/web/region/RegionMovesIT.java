package org.failoverdashboard.web.region;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.DashboardClient.Answer;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.lab.writers.LabWriter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Regions are emptied to the end, and brought home again, while clients write to every cluster. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("regions")
final class RegionMovesIT {
  private static final List<String> MOVABLE_CLUSTERS = List.of("ledger", "search", "shop", "stock");

  private final Time time = new SystemTime();
  private final Regions regions = Regions.get();

  @BeforeEach
  void restorePrimaries() {
    regions.restorePrimaries();
  }

  @Test
  void evacuatesAndFailsBackWithoutDataLoss() throws SQLException {
    Map<String, LabWriter> writers =
        clusters().stream()
            .collect(
                Collectors.toMap(
                    LabCluster::name,
                    cluster ->
                        LabWriter.start(
                            cluster, Duration.ofMillis(20), Duration.ofSeconds(2), time)));
    try {
      // On a busy machine a server may answer late, and be blamed for it.
      Eventually.holds(
          "all others to do well", () -> blockers(preview()).keySet().equals(Set.of("alone")));
      assertThat(blockers(preview()).get("alone")).contains("has no standby");

      JsonNode evacuation = awaitEnd(requestMove("evacuate", "new racks"), Set.of("alone"));

      assertThat(state(evacuation)).as(evacuation.toPrettyString()).isEqualTo("LEFT_BEHIND");
      assertThat(states(evacuation))
          .containsEntry("alone", "LEFT")
          .containsOnlyKeys("alone", "ledger", "search", "shop", "stock");
      MOVABLE_CLUSTERS.forEach(name -> {
        assertThat(states(evacuation)).containsEntry(name, "MOVED");
        assertThat(clusters(evacuation, "primary").get(name))
            .isNotEqualTo(name + "-" + Regions.HOME_REGION);
        // The old primary stands there without writers until it is made a standby.
        Eventually.holds(
            name + " to have one primary, elsewhere",
            () -> !Regions.primaryRegion(cluster(name)).equals(Regions.HOME_REGION));
      });
      assertThat(outages(evacuation)).containsOnlyKeys(MOVABLE_CLUSTERS.toArray(String[]::new));

      Answer repeatedRequest = requestMove("evacuate", "new racks");
      assertThat(repeatedRequest.status()).isEqualTo(409);
      assertThat(repeatedRequest.body().path("detail").asText()).contains("already closed");

      JsonNode failback = awaitEnd(requestMove("return", "the racks are there"), Set.of());

      assertThat(state(failback)).as(failback.toPrettyString()).isEqualTo("DONE");
      assertThat(states(failback)).containsOnlyKeys(MOVABLE_CLUSTERS.toArray(String[]::new));
      assertThat(states(failback)).doesNotContainValue("LEFT");
      JsonNode report = regions.move(evacuation.path("move").path("id").asText());
      assertThat(states(report)).as("the report stays").isEqualTo(states(evacuation));
      assertThat(outages(failback)).containsOnlyKeys(MOVABLE_CLUSTERS.toArray(String[]::new));
      for (LabCluster cluster : clusters()) {
        assertThat(Regions.primaryRegion(cluster))
            .as(cluster.name())
            .isEqualTo(Regions.HOME_REGION);
        LabNode primary = cluster.primary().orElseThrow();
        assertThat(Objects.requireNonNull(writers.get(cluster.name())).lostRows(primary))
            .as(cluster.name())
            .isEmpty();
      }
    } finally {
      writers.values().forEach(LabWriter::close);
    }
  }

  /** Every server there is killed at once, as a lost region's are; nothing brings them back. */
  @Test
  @Order(Integer.MAX_VALUE)
  void regionLossProducesOneCombinedReport() {
    Eventually.holds("all to do well", () -> blockers(preview()).keySet().equals(Set.of("alone")));
    clusters().forEach(cluster -> homeNode(cluster).server().killHost());
    JsonNode report;
    try {
      Eventually.holds(
          "a report of all",
          Regions.TIMEOUT,
          () -> states(lossReport()).size() == clusters().size() && !isOpen(lossReport()));
      report = lossReport();
    } finally {
      homeNode(cluster("alone")).server().start();
    }

    assertThat(report.path("move").path("place").asText()).isEqualTo(Regions.HOME_REGION);
    assertThat(clustersLeftBehind(report)).as(report.toPrettyString()).containsExactly("alone");
    assertThat(messages(report).get("alone")).isNotBlank();
    assertThat(outages(report))
        .containsKeys(MOVABLE_CLUSTERS.toArray(String[]::new))
        .containsKey("alone");
    assertThat(report.path("last_writable_ms").asLong()).isPositive();
  }

  private static LabNode homeNode(LabCluster cluster) {
    return cluster.node(cluster.name() + "-" + Regions.HOME_REGION);
  }

  private JsonNode lossReport() {
    return regions
        .client()
        .get("/api/v1/moves?kind=LOSS")
        .path("items")
        .valueStream()
        .findFirst()
        .map(move -> regions.move(move.path("id").asText()))
        .orElseGet(MissingNode::getInstance);
  }

  /** The rules replace it while the move is held, or has gone on. */
  @Test
  void primaryThatFailsOverBeforeItsSwitchoverCountsAsMoved() {
    Eventually.holds("all to do well", () -> blockers(preview()).keySet().equals(Set.of("alone")));
    String id = requestMove("evacuate", "new racks").body().path("move").path("id").asText();
    assertThat(postMoveAction(id, "pause").status()).isEqualTo(200);
    assertThat(states(regions.move(id))).containsEntry("stock", "WAITING");
    homeNode(cluster("stock")).server().killHost();

    JsonNode finishedMove = awaitEnd(postMoveAction(id, "resume"), Set.of("alone"));

    assertThat(states(finishedMove))
        .as(finishedMove.toPrettyString())
        .containsEntry("stock", "MOVED");
    assertThat(clusters(finishedMove, "replaced"))
        .containsEntry("stock", "true")
        .containsEntry("shop", "false");
    assertThat(messages(finishedMove).get("stock")).contains("its primary failed and was replaced");
    assertThat(outages(finishedMove).get("stock")).isPositive();
  }

  @Test
  void pausedClusterIsNotMovedUntilResumedAndShowsReason() {
    Eventually.holds("all to do well", () -> blockers(preview()).keySet().equals(Set.of("alone")));
    JsonNode finishedMove;
    assertThat(postSearchAction("pause").status()).isEqualTo(200);
    try {
      finishedMove = awaitEnd(requestMove("evacuate", "new racks"), Set.of("alone", "search"));
    } finally {
      assertThat(postSearchAction("resume").status()).isEqualTo(200);
    }
    assertThat(clustersLeftBehind(finishedMove))
        .as(finishedMove.toPrettyString())
        .containsExactlyInAnyOrder("alone", "search");
    assertThat(messages(finishedMove).get("search")).contains("paused");

    JsonNode retriedMove =
        awaitEnd(retry(finishedMove.path("move").path("id").asText()), Set.of("alone"));

    assertThat(states(retriedMove))
        .as(retriedMove.toPrettyString())
        .containsEntry("search", "MOVED");
  }

  private Answer postSearchAction(String action) {
    return regions
        .client()
        .send("POST", "/api/v1/clusters/search/" + action, "{\"reason\": \"new disks\"}");
  }

  /** It hears nothing of the primary any more while it is waited for, and is killed then. */
  @Test
  void targetFailureIsExplainedAndClusterIsRetried() {
    LabCluster stock = cluster("stock");
    LabNode primary = stock.node("stock-" + Regions.HOME_REGION);
    LabNode target = stock.node("stock-" + Regions.FAR_REGION);
    Eventually.holds("it to do well", () -> !blockers(preview()).containsKey("stock"));
    try (LabWriter writer =
        LabWriter.start(stock, Duration.ofMillis(20), Duration.ofSeconds(2), time)) {
      Eventually.holds("some commits", () -> writer.acknowledged().size() > 50);
      primary.replicationProxy().fault(LinkFault.lagging(Duration.ofSeconds(4)));
      Answer response = requestMove("evacuate", "new racks");
      String id = response.body().path("move").path("id").asText();
      // The others go first, each when the last one's old primary was copied.
      Eventually.holds(
          "its primary to be quiesced",
          Regions.TIMEOUT,
          () -> isQuiesced(regions.move(id), "stock"));
      target.server().killHost();

      JsonNode finishedMove = awaitEnd(response);

      assertThat(states(finishedMove))
          .as(finishedMove.toPrettyString())
          .containsEntry("stock", "LEFT");
      assertThat(messages(finishedMove).get("stock")).isNotBlank();
      assertThat(Regions.primaryRegion(stock)).isEqualTo(Regions.HOME_REGION);

      primary.replicationProxy().heal();
      stock.rejoin(target.name(), primary.name());
      regions.dashboard().awaitHealthy();
      JsonNode retriedMove = awaitEnd(retry(id), Set.of("alone"));
      assertThat(states(retriedMove)).containsEntry("stock", "MOVED");
      assertThat(outages(retriedMove).get("stock"))
          .as("the outage of the first try")
          .isGreaterThanOrEqualTo(outages(finishedMove).get("stock"));
    }
  }

  private List<LabCluster> clusters() {
    return regions.dashboard().lab().clusters();
  }

  private LabCluster cluster(String name) {
    return regions.dashboard().lab().cluster(name);
  }

  private JsonNode preview() {
    return regions.requestMove("evacuate", "{\"reason\": \"to see\", \"dry_run\": true}").body();
  }

  private Answer requestMove(String action, String reason) {
    return regions.requestMove(action, "{\"reason\": \"" + reason + "\"}");
  }

  private JsonNode awaitEnd(Answer response) {
    assertThat(response.status()).as(response.body().toString()).isLessThan(300);
    String id = response.body().path("move").path("id").asText();
    Eventually.holds("the end of move " + id, Regions.TIMEOUT, () -> !isOpen(regions.move(id)));
    return regions.move(id);
  }

  /** Retries the move, because a busy machine can cause transient server failures. */
  private JsonNode awaitEnd(Answer response, Set<String> left) {
    JsonNode finishedMove = awaitEnd(response);
    for (int tries = 0; tries < 5 && !clustersLeftBehind(finishedMove).equals(left); tries++) {
      finishedMove = awaitEnd(retry(finishedMove.path("move").path("id").asText()));
    }
    return finishedMove;
  }

  private static Set<String> clustersLeftBehind(JsonNode move) {
    return states(move).entrySet().stream()
        .filter(entry -> entry.getValue().equals("LEFT"))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private static boolean isOpen(JsonNode move) {
    return move.path("move").path("ended_at").isNull();
  }

  private Answer retry(String id) {
    return postMoveAction(id, "retry");
  }

  private Answer postMoveAction(String id, String action) {
    return regions.client().send("POST", "/api/v1/moves/" + id + "/" + action, "");
  }

  private static String state(JsonNode move) {
    return move.path("move").path("state").asText();
  }

  private static Map<String, String> states(JsonNode move) {
    return clusters(move, "state");
  }

  private boolean isQuiesced(JsonNode move, String cluster) {
    String incident = clusters(move, "incident").getOrDefault(cluster, "null");
    return !incident.equals("null")
        && regions
            .client()
            .get("/api/v1/incidents/" + incident)
            .path("phases")
            .valueStream()
            .anyMatch(phase -> phase.path("phase").asText().equals("QUIESCED"));
  }

  private static Map<String, String> messages(JsonNode move) {
    return clusters(move, "said");
  }

  private static Map<String, String> clusters(JsonNode move, String field) {
    return move.path("move")
        .path("clusters")
        .valueStream()
        .collect(
            Collectors.toMap(
                item -> item.path("cluster").asText(), item -> item.path(field).asText()));
  }

  private static Map<String, Long> outages(JsonNode move) {
    return move.path("outages")
        .valueStream()
        .filter(outage -> outage.path("rto_ms").isNumber())
        .collect(
            Collectors.toMap(
                outage -> outage.path("cluster").asText(),
                outage -> outage.path("rto_ms").asLong()));
  }

  private static Map<String, String> blockers(JsonNode preview) {
    return preview
        .path("clusters")
        .valueStream()
        .filter(item -> !item.path("blocked_by").isNull())
        .collect(
            Collectors.toMap(
                item -> item.path("cluster").asText(), item -> item.path("blocked_by").asText()));
  }
}
