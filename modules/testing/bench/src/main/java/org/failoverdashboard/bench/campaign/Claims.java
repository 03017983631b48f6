package org.failoverdashboard.bench.campaign;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.failoverdashboard.bench.campaign.Evidence.Incident;
import org.failoverdashboard.bench.campaign.Evidence.Status;

/** Reads what the product says about a cluster through the REST API. */
final class Claims {
  private final Installation installation;
  private final String cluster;
  private final Queue<Status> statuses = new ConcurrentLinkedQueue<>();

  Claims(Installation installation, String cluster) {
    this.installation = installation;
    this.cluster = cluster;
  }

  void start(Workers workers) {
    for (Host member : installation.members()) {
      workers.repeat(
          2_000,
          () -> {
            long start = workers.now();
            JsonNode status = installation.get(member, path("status"));
            JsonNode group =
                installation.isGroup()
                    ? installation.get(member, "/api/v1/group").path("group")
                    : MissingNode.getInstance();
            // The time of a slow response is unknown.
            if (workers.now() - start < 1_000) {
              statuses.add(new Status(start, member.name(), state(status), describe(status)));
              if (group.isObject()) {
                statuses.add(
                    new Status(
                        start,
                        member.name() + " (group)",
                        group.path("tolerant").asBoolean() ? "PROTECTED" : "AT_RISK",
                        group.path("summary").asText()));
              }
            }
          });
    }
  }

  private static String state(JsonNode status) {
    return status.at("/readiness/clients_misrouted").asBoolean()
        ? "MISROUTED"
        : status.at("/diagnosis/kind").asText("NO_RESPONSE");
  }

  private static String describe(JsonNode status) {
    return status.at("/diagnosis/evidence").asText()
        + status
            .path("nodes")
            .valueStream()
            .filter(node -> !node.path("state").asText().matches("PRIMARY|STREAMING"))
            .map(node ->
                " [%s %s: %s]"
                    .formatted(
                        node.path("name").asText(),
                        node.path("state").asText(),
                        node.path("detail").asText()))
            .collect(Collectors.joining());
  }

  List<Status> statusesSince(long time) {
    return statuses.stream().filter(status -> status.at() >= time).toList();
  }

  /** Empty if the cluster is reported as healthy, and every incident states its data loss. */
  String problem() {
    JsonNode status = installation.get(path("status"));
    if (!state(status).equals("HEALTHY")) {
      return "the product reports " + state(status) + ": " + describe(status);
    }
    boolean unverified =
        installation
            .get("/api/v1/incidents?limit=100")
            .path("items")
            .valueStream()
            .anyMatch(it ->
                it.path("cluster").asText().equals(cluster)
                    && it.path("loss_unverified").asBoolean());
    return unverified ? "an incident still awaits the former primary's WAL" : "";
  }

  /**
   * The row of the readiness verdict that promises an automatic recovery from this fault of the
   * primary.
   */
  Optional<String> promise(FaultKind kind) {
    String scope =
        switch (kind) {
          case CRASH -> "PROCESS";
          case POWER_LOSS, FREEZE, ISOLATION -> "HOST";
          case REGION_LOSS -> "REGION";
          default -> "";
        };
    return coverage(scope).filter(row -> row.path("automatic").asBoolean()).map(JsonNode::toString);
  }

  /** The row that promises a failover on approval after the loss of the primary's region. */
  Optional<String> promiseOfApproval() {
    return coverage("REGION")
        .filter(row -> row.path("promotion").asText().equals("ON_APPROVAL"))
        .map(JsonNode::toString);
  }

  /**
   * A region that is a whole failure domain has only the domain's row. Rows without a promotion
   * spare the primary.
   */
  private Optional<JsonNode> coverage(String scope) {
    return installation
        .get(path("readiness"))
        .path("coverage")
        .valueStream()
        .filter(row ->
            row.hasNonNull("promotion")
                && row.path("scope").asText().replace("DOMAIN", "REGION").equals(scope))
        .findFirst();
  }

  boolean advisesRebuild(Host node) {
    return installation
        .get("/api/v1/alerts")
        .path("open")
        .valueStream()
        .anyMatch(alert ->
            alert.path("kind").asText().equals("rebuild-needed")
                && alert.path("subject").asText().contains(node.name()));
  }

  /** A fault can continue an incident of the previous round. */
  List<Incident> incidentsSince(long time) {
    return itemsSince("/api/v1/incidents?limit=100", "started_at", time - 300_000).stream()
        .filter(
            it -> it.path("cluster").asText().equals(cluster) && outageStart(it) >= time - 1_000)
        .map(it ->
            new Incident(
                it.path("kind").asText(),
                outageStart(it),
                it.path("old_primary").asText(""),
                it.path("new_primary").asText(""),
                it.path("loss_excluded").asBoolean(),
                it.path("loss_unreviewed").asBoolean(),
                outageMillis(it)))
        .toList();
  }

  /** An outage without a promotion is reported as the duration of its incident. */
  private static long outageMillis(JsonNode incident) {
    boolean recovered =
        incident.path("state").asText().equals("RECOVERED") && incident.hasNonNull("ended_at");
    return incident
        .path("client_outage_ms")
        .asLong(
            incident
                .path("rto_ms")
                .asLong(
                    recovered ? millis(incident.path("ended_at")) - outageStart(incident) : -1));
  }

  /** A switchover stops writes only after its preparation. */
  private static long outageStart(JsonNode incident) {
    return incident
        .path("phases")
        .valueStream()
        .filter(phase ->
            phase.path("phase").asText().equals("WRITABLE") && incident.hasNonNull("rto_ms"))
        .map(phase -> millis(phase.path("at")) - incident.path("rto_ms").asLong())
        .findFirst()
        .orElse(millis(incident.path("started_at")));
  }

  List<JsonNode> eventsSince(long time) {
    return itemsSince("/api/v1/events?limit=200&stream=cluster:" + cluster, "at", time);
  }

  private List<JsonNode> itemsSince(String path, String timeField, long time) {
    List<JsonNode> items = new ArrayList<>();
    AtomicReference<String> cursor = new AtomicReference<>("");
    installation.await(
        path,
        () -> {
          JsonNode page = installation.get(path + cursor.get());
          if (page.isMissingNode()) {
            return false;
          }
          page.path("items").forEach(items::add);
          cursor.set("&cursor=" + page.path("next_cursor").asText());
          return !page.hasNonNull("next_cursor") || millis(items.getLast().path(timeField)) < time;
        });
    return items.stream().filter(item -> millis(item.path(timeField)) >= time).toList();
  }

  String path(String resource) {
    return "/api/v1/clusters/" + cluster + "/" + resource;
  }

  static long millis(JsonNode timestamp) {
    return Instant.parse(timestamp.asText()).toEpochMilli();
  }
}
