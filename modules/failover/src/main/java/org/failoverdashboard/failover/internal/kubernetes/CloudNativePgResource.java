package org.failoverdashboard.failover.internal.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.core.api.ReplicaTopology;
import org.failoverdashboard.core.api.ReplicaTopology.DemotionToken;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Interprets a {@code postgresql.cnpg.io/v1} Cluster (CloudNativePG, {@code
 * api/v1/cluster_types.go}).
 */
record CloudNativePgResource(JsonNode json) {
  private static final JsonMapper JSON = new JsonMapper();

  /** The operator parses exactly six fractional digits. */
  private static final DateTimeFormatter TIMESTAMP_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /** The phases in which the operator is not restarting or replacing an instance. */
  private static final Set<String> IDLE_PHASES =
      Set.of(
          "Cluster in healthy state",
          "Waiting for user action",
          "Cluster upgrade delayed",
          "Waiting for the instances to become active");

  String annotation(String name) {
    return json.at("/metadata/annotations").path(name).asText();
  }

  boolean isDistributed() {
    return !textAt("/spec/replica/primary").isEmpty();
  }

  /**
   * @param specError why the spec cannot be patched; null if it can
   */
  ManagerStatus status(Cluster cluster, @Nullable String specError) {
    List<Member> members =
        textsAt("/status/instanceNames").stream().map(pod -> toMember(pod, cluster)).toList();
    return new ManagerStatus(
        isPaused(),
        members,
        null,
        findBlocker(),
        FailoverManager.CLOUDNATIVEPG,
        isDistributed() ? topology(specError) : null);
  }

  private Member toMember(String pod, Cluster cluster) {
    String leaderRole = isReplica() ? "standby_leader" : "leader";
    String state =
        textsAt("/status/instancesStatus/healthy").contains(pod) ? "running" : "not ready";
    String ip = json.at("/status/instancesReportedState").path(pod).path("ip").asText();
    HostPort address =
        cluster.nodes().stream()
            .map(Node::address)
            .filter(it -> it.host().equals(ip) || (it.host() + ".").startsWith(pod + "."))
            .findFirst()
            .orElse(null);
    return new Member(
        pod,
        pod.equals(textAt("/status/currentPrimary")) ? leaderRole : "replica",
        isFenced(pod) ? "fenced" : state,
        address,
        false);
  }

  private @Nullable String findBlocker() {
    String phase = textAt("/status/phase");
    String targetPrimary = textAt("/status/targetPrimary");
    if (isPaused()) {
      return "CloudNativePG does not reconcile the cluster; remove the annotation cnpg.io/reconciliationLoop";
    }
    if (!targetPrimary.equals(textAt("/status/currentPrimary"))) {
      return "CloudNativePG is already changing the primary; wait until it has finished";
    }
    if (isFenced(targetPrimary) || isDemoting()) {
      return "CloudNativePG has fenced the primary; check the annotation cnpg.io/fencedInstances";
    }
    return IDLE_PHASES.contains(phase)
        ? null
        : "the CloudNativePG phase is \"%s\"; try again when the cluster is healthy"
            .formatted(phase);
  }

  private ReplicaTopology topology(@Nullable String specError) {
    return new ReplicaTopology(
        textAt("/metadata/resourceVersion"),
        selfName(),
        textAt("/spec/replica/primary"),
        json.at("/spec/externalClusters")
            .valueStream()
            .map(it -> it.path("name").asText())
            .toList(),
        isDemoting(),
        demotionToken(),
        roleChangeBlocker().orElse(specError));
  }

  private Optional<String> roleChangeBlocker() {
    if (isReplica()) {
      return json.at("/spec/replica").has("minApplyDelay")
          ? Optional.of(
              "CloudNativePG accepts no promotion token while spec.replica.minApplyDelay is set")
          : Optional.empty();
    }
    // A demotion fences all pods until the last segment is archived, and cannot be reverted before.
    return json.at("/status/conditions")
        .valueStream()
        .filter(it -> it.path("type").asText().equals("ContinuousArchiving"))
        .filter(it -> it.path("status").asText().equals("False"))
        .findFirst()
        .map(_ ->
            "WAL archiving fails, so a demotion would stop all its pods indefinitely; fix the error in its ContinuousArchiving condition first");
  }

  /** Returns null for a missing or unreadable token, which therefore never leads to a promotion. */
  private @Nullable DemotionToken demotionToken() {
    String encodedToken = textAt("/status/demotionToken");
    try {
      JsonNode token = JSON.readTree(Base64.getDecoder().decode(encodedToken));
      return new DemotionToken(
          encodedToken,
          token.path("databaseSystemIdentifier").asText(),
          token.path("latestCheckpointTimelineID").asInt(),
          Lsn.parse(token.path("latestCheckpointREDOLocation").asText()));
    } catch (IOException | IllegalArgumentException parseError) {
      return null;
    }
  }

  /** Returns a patch of the status fields that {@code kubectl cnpg promote} sets. */
  ObjectNode switchoverPatch(String pod, Instant now) {
    ObjectNode patch = JSON.createObjectNode();
    patch.putObject("metadata").put("resourceVersion", textAt("/metadata/resourceVersion"));
    ArrayNode conditions =
        patch
            .putObject("status")
            .put("targetPrimary", pod)
            .put("targetPrimaryTimestamp", TIMESTAMP_FORMAT.format(now))
            .put("phase", "Switchover in progress")
            .put("phaseReason", "Switching over to " + pod)
            .putArray("conditions");
    // A merge patch replaces the whole list.
    json.at("/status/conditions")
        .valueStream()
        .filter(it -> !it.path("type").asText().equals("Ready"))
        .forEach(conditions::add);
    conditions
        .addObject()
        .put("type", "Ready")
        .put("status", "False")
        .put("reason", "ClusterIsNotReady")
        .put("message", "Cluster Is Not Ready")
        .put("lastTransitionTime", now.truncatedTo(ChronoUnit.SECONDS).toString());
    return patch;
  }

  private boolean isPaused() {
    return annotation("cnpg.io/reconciliationLoop").equals("disabled");
  }

  private boolean isDemoting() {
    return isFenced("*") || json.at("/status/switchReplicaClusterStatus/inProgress").asBoolean();
  }

  /** The annotation is a JSON array of pod names, or of an asterisk for all pods. */
  private boolean isFenced(String pod) {
    String fencedInstances = annotation("cnpg.io/fencedInstances");
    return fencedInstances.contains("\"*\"") || fencedInstances.contains('"' + pod + '"');
  }

  private boolean isReplica() {
    JsonNode replica = json.at("/spec/replica");
    return replica.isObject()
        && replica.path("enabled").asBoolean(!selfName().equals(replica.path("primary").asText()));
  }

  private String selfName() {
    String selfName = textAt("/spec/replica/self");
    return selfName.isEmpty() ? textAt("/metadata/name") : selfName;
  }

  private String textAt(String pointer) {
    return json.at(pointer).asText();
  }

  private List<String> textsAt(String pointer) {
    return json.at(pointer).valueStream().map(JsonNode::asText).toList();
  }
}
