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
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RegionMovesIT {
  private static final List<String> MOVABLE = List.of("ledger", "search", "shop", "stock");

  private final Time time = new SystemTime();
  private final Regions regions = Regions.get();

  @BeforeEach
  void allAreAtHome() {
    regions.allAtHome();
  }

  @Test
  void aRegionIsEmptiedAndBroughtHomeWithoutLosingARow() throws SQLException {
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
          "all others to do well", () -> blocked(preview()).keySet().equals(Set.of("alone")));
      assertThat(blocked(preview()).get("alone")).contains("no standby to fail over to");

      JsonNode emptied = ended(order("evacuate", "new racks"), Set.of("alone"));

      assertThat(state(emptied)).as(emptied.toPrettyString()).isEqualTo("LEFT_BEHIND");
      assertThat(states(emptied))
          .containsEntry("alone", "LEFT")
          .containsOnlyKeys("alone", "ledger", "search", "shop", "stock");
      MOVABLE.forEach(name -> {
        assertThat(states(emptied)).containsEntry(name, "MOVED");
        assertThat(clusters(emptied, "primary").get(name)).isNotEqualTo(name + "-" + Regions.HOME);
        // The old primary stands there without writers until it is made a standby.
        Eventually.holds(
            name + " to have one primary, elsewhere",
            () -> !Regions.region(cluster(name)).equals(Regions.HOME));
      });
      assertThat(outages(emptied)).containsOnlyKeys(MOVABLE.toArray(String[]::new));

      Answer again = order("evacuate", "new racks");
      assertThat(again.status()).isEqualTo(409);
      assertThat(again.body().path("detail").asText()).contains("already closed");

      JsonNode home = ended(order("return", "the racks are there"), Set.of());

      assertThat(state(home)).as(home.toPrettyString()).isEqualTo("DONE");
      assertThat(states(home)).containsOnlyKeys(MOVABLE.toArray(String[]::new));
      assertThat(states(home)).doesNotContainValue("LEFT");
      JsonNode report = regions.move(emptied.path("move").path("id").asText());
      assertThat(states(report)).as("the report stays").isEqualTo(states(emptied));
      assertThat(outages(home)).containsOnlyKeys(MOVABLE.toArray(String[]::new));
      for (LabCluster cluster : clusters()) {
        assertThat(Regions.region(cluster)).as(cluster.name()).isEqualTo(Regions.HOME);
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
  void aLostRegionHasOneReport() {
    Eventually.holds("all to do well", () -> blocked(preview()).keySet().equals(Set.of("alone")));
    clusters().forEach(cluster -> atHome(cluster).server().killHost());
    JsonNode report;
    try {
      Eventually.holds(
          "a report of all",
          Regions.LIMIT,
          () -> states(loss()).size() == clusters().size() && !isOpen(loss()));
      report = loss();
    } finally {
      atHome(cluster("alone")).server().start();
    }

    assertThat(report.path("move").path("place").asText()).isEqualTo(Regions.HOME);
    assertThat(left(report)).as(report.toPrettyString()).containsExactly("alone");
    assertThat(said(report).get("alone")).isNotBlank();
    assertThat(outages(report)).containsKeys(MOVABLE.toArray(String[]::new)).containsKey("alone");
    assertThat(report.path("last_writable_ms").asLong()).isPositive();
  }

  private static LabNode atHome(LabCluster cluster) {
    return cluster.node(cluster.name() + "-" + Regions.HOME);
  }

  private JsonNode loss() {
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
  void aPrimaryThatIsLostBeforeItsTurnHasMovedAllTheSame() {
    Eventually.holds("all to do well", () -> blocked(preview()).keySet().equals(Set.of("alone")));
    String id = order("evacuate", "new racks").body().path("move").path("id").asText();
    assertThat(tell(id, "hold").status()).isEqualTo(200);
    assertThat(states(regions.move(id))).containsEntry("stock", "WAITING");
    atHome(cluster("stock")).server().killHost();

    JsonNode ended = ended(tell(id, "go-on"), Set.of("alone"));

    assertThat(states(ended)).as(ended.toPrettyString()).containsEntry("stock", "MOVED");
    assertThat(clusters(ended, "replaced"))
        .containsEntry("stock", "true")
        .containsEntry("shop", "false");
    assertThat(said(ended).get("stock")).contains("its primary failed and was replaced");
    assertThat(outages(ended).get("stock")).isPositive();
  }

  @Test
  void whoeverIsPausedStaysAndSaysWhyUntilItIsResumed() {
    Eventually.holds("all to do well", () -> blocked(preview()).keySet().equals(Set.of("alone")));
    JsonNode ended;
    assertThat(tellSearch("pause").status()).isEqualTo(200);
    try {
      ended = ended(order("evacuate", "new racks"), Set.of("alone", "search"));
    } finally {
      assertThat(tellSearch("resume").status()).isEqualTo(200);
    }
    assertThat(left(ended)).as(ended.toPrettyString()).containsExactlyInAnyOrder("alone", "search");
    assertThat(said(ended).get("search")).contains("paused");

    JsonNode moved = ended(tryAgain(ended.path("move").path("id").asText()), Set.of("alone"));

    assertThat(states(moved)).as(moved.toPrettyString()).containsEntry("search", "MOVED");
  }

  private Answer tellSearch(String what) {
    return regions
        .client()
        .send("POST", "/api/v1/clusters/search/" + what, "{\"reason\": \"new disks\"}");
  }

  /** It hears nothing of the primary any more while it is waited for, and is killed then. */
  @Test
  void aTargetThatDiesOnTheWayIsExplainedAndTheClusterIsTriedAgain() {
    LabCluster stock = cluster("stock");
    LabNode primary = stock.node("stock-" + Regions.HOME);
    LabNode target = stock.node("stock-" + Regions.FAR);
    Eventually.holds("it to do well", () -> !blocked(preview()).containsKey("stock"));
    try (LabWriter writer =
        LabWriter.start(stock, Duration.ofMillis(20), Duration.ofSeconds(2), time)) {
      Eventually.holds("some commits", () -> writer.acknowledged().size() > 50);
      primary.replicationProxy().fault(LinkFault.lagging(Duration.ofSeconds(4)));
      Answer ordered = order("evacuate", "new racks");
      String id = ordered.body().path("move").path("id").asText();
      // The others go first, each when the last one's old primary was copied.
      Eventually.holds(
          "its writers to be taken away",
          Regions.LIMIT,
          () -> isQuiesced(regions.move(id), "stock"));
      target.server().killHost();

      JsonNode ended = ended(ordered);

      assertThat(states(ended)).as(ended.toPrettyString()).containsEntry("stock", "LEFT");
      assertThat(said(ended).get("stock")).isNotBlank();
      assertThat(Regions.region(stock)).isEqualTo(Regions.HOME);

      primary.replicationProxy().heal();
      stock.rejoin(target.name(), primary.name());
      regions.program().awaitHealthy();
      JsonNode moved = ended(tryAgain(id), Set.of("alone"));
      assertThat(states(moved)).containsEntry("stock", "MOVED");
      assertThat(outages(moved).get("stock"))
          .as("the outage of the first try")
          .isGreaterThanOrEqualTo(outages(ended).get("stock"));
    }
  }

  private List<LabCluster> clusters() {
    return regions.program().lab().clusters();
  }

  private LabCluster cluster(String name) {
    return regions.program().lab().cluster(name);
  }

  private JsonNode preview() {
    return regions.order("evacuate", "{\"reason\": \"to see\", \"dry_run\": true}").body();
  }

  private Answer order(String what, String reason) {
    return regions.order(what, "{\"reason\": \"" + reason + "\"}");
  }

  private JsonNode ended(Answer ordered) {
    assertThat(ordered.status()).as(ordered.body().toString()).isLessThan(300);
    String id = ordered.body().path("move").path("id").asText();
    Eventually.holds("the end of move " + id, Regions.LIMIT, () -> !isOpen(regions.move(id)));
    return regions.move(id);
  }

  /** Where a busy machine made a server stumble, somebody tries again. */
  private JsonNode ended(Answer ordered, Set<String> left) {
    JsonNode ended = ended(ordered);
    for (int tries = 0; tries < 5 && !left(ended).equals(left); tries++) {
      ended = ended(tryAgain(ended.path("move").path("id").asText()));
    }
    return ended;
  }

  private static Set<String> left(JsonNode move) {
    return states(move).entrySet().stream()
        .filter(each -> each.getValue().equals("LEFT"))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private static boolean isOpen(JsonNode move) {
    return move.path("move").path("ended_at").isNull();
  }

  private Answer tryAgain(String id) {
    return tell(id, "try-again");
  }

  private Answer tell(String id, String what) {
    return regions.client().send("POST", "/api/v1/moves/" + id + "/" + what, "");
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
            .anyMatch(reached -> reached.path("phase").asText().equals("QUIESCED"));
  }

  private static Map<String, String> said(JsonNode move) {
    return clusters(move, "said");
  }

  private static Map<String, String> clusters(JsonNode move, String field) {
    return move.path("move")
        .path("clusters")
        .valueStream()
        .collect(
            Collectors.toMap(
                each -> each.path("cluster").asText(), each -> each.path(field).asText()));
  }

  private static Map<String, Long> outages(JsonNode move) {
    return move.path("outages")
        .valueStream()
        .filter(each -> each.path("rto_ms").isNumber())
        .collect(
            Collectors.toMap(
                each -> each.path("cluster").asText(), each -> each.path("rto_ms").asLong()));
  }

  private static Map<String, String> blocked(JsonNode preview) {
    return preview
        .path("clusters")
        .valueStream()
        .filter(each -> !each.path("blocked_by").isNull())
        .collect(
            Collectors.toMap(
                each -> each.path("cluster").asText(), each -> each.path("blocked_by").asText()));
  }
}
