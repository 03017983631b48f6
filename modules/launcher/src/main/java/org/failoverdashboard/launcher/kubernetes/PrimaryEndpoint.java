package org.failoverdashboard.launcher.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Builds the Kubernetes Service and EndpointSlice that route to a cluster's primary (kubernetes.io,
 * "Services without selectors").
 *
 * @param id the time-ordered cluster id; a cluster that is added again has a higher id and restarts
 *     its terms
 * @param term increases with every new primary
 */
record PrimaryEndpoint(
    String cluster, String id, long term, String node, InetAddress address, int port) {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String CLUSTER = "failover-dashboard/cluster";
  private static final String TERM_ANNOTATION = "failover-dashboard/term";
  private static final Pattern ZERO_RUN_PATTERN = Pattern.compile("(^|:)0(:0)+(:|$)");
  private static final String READY_POINTER = "/endpoints/0/conditions/ready";
  static final int POSTGRES_PORT = 5432;

  /** The EndpointSlice fields that affect clients. */
  private static final List<String> COMPARED_POINTERS =
      List.of("/addressType", "/endpoints/0/addresses/0", "/ports/0/port", READY_POINTER);

  String serviceName() {
    return PrimaryService.name(cluster);
  }

  ObjectNode newSlice() {
    ObjectNode slice =
        JSON.createObjectNode()
            .put("apiVersion", "discovery.k8s.io/v1")
            .put("kind", "EndpointSlice");
    ObjectNode metadata = slice.withObject("metadata").put("name", serviceName());
    metadata
        .withObject("labels")
        .put("kubernetes.io/service-name", serviceName())
        .put("endpointslice.kubernetes.io/managed-by", "failover-dashboard");
    metadata.withObject("annotations").put(CLUSTER, id).put(TERM_ANNOTATION, Long.toString(term));
    slice.put("addressType", PrimaryService.family(address));
    slice.withArray("ports").add(port(port));
    ObjectNode endpoint = slice.withArray("endpoints").addObject();
    endpoint.withArray("addresses").add(canonicalAddress());
    endpoint.withObject("conditions").put("ready", true);
    return slice;
  }

  /** Compresses IPv6 zeros (RFC 5952, 4.2), which Kubernetes requires and Java does not do. */
  private String canonicalAddress() {
    String hostAddress = address.getHostAddress();
    return ZERO_RUN_PATTERN
        .matcher(hostAddress)
        .results()
        .reduce((first, second) -> countZeros(second) > countZeros(first) ? second : first)
        .map(zeroRun ->
            hostAddress.substring(0, zeroRun.start()) + "::" + hostAddress.substring(zeroRun.end()))
        .orElse(hostAddress);
  }

  private static long countZeros(MatchResult zeroRun) {
    return zeroRun.group().chars().filter(character -> character == '0').count();
  }

  /** Whether the slice already routes to this primary or to a newer one. */
  boolean isUpToDate(JsonNode slice) {
    int comparison = compareClusterAndTerm(slice, id, term);
    ObjectNode desiredSlice = newSlice();
    return comparison > 0
        || comparison == 0
            && COMPARED_POINTERS.stream()
                .allMatch(pointer ->
                    slice.at(pointer).asText().equals(desiredSlice.at(pointer).asText()));
  }

  /** Positive if the slice was written for a later term or a later cluster of the same name. */
  private static int compareClusterAndTerm(JsonNode slice, String id, long term) {
    JsonNode annotations = slice.path("metadata").path("annotations");
    int comparison = annotations.path(CLUSTER).asText().compareTo(id);
    return comparison != 0
        ? comparison
        : Long.compare(annotations.path(TERM_ANNOTATION).asLong(), term);
  }

  static boolean isManaged(JsonNode slice) {
    return slice.path("metadata").path("annotations").has(CLUSTER);
  }

  /**
   * Returns a copy that receives no traffic; empty unless the slice is ours and from an earlier
   * term.
   */
  static Optional<ObjectNode> withdrawnCopy(JsonNode slice, String id, long term) {
    if (!isManaged(slice) || compareClusterAndTerm(slice, id, term) >= 0) {
      return Optional.empty();
    }
    ObjectNode updatedSlice = slice.deepCopy();
    updatedSlice
        .withObject("/metadata/annotations")
        .put(CLUSTER, id)
        .put(TERM_ANNOTATION, Long.toString(term));
    updatedSlice
        .path("endpoints")
        .forEach(endpoint -> endpoint.withObject("conditions").put("ready", false));
    return Optional.of(updatedSlice);
  }

  /** Returns a replacement that Kubernetes rejects if the slice has changed since it was read. */
  ObjectNode replacementFor(JsonNode slice) {
    ObjectNode updatedSlice = newSlice();
    updatedSlice.withObject("metadata").put("resourceVersion", resourceVersion(slice));
    return updatedSlice;
  }

  /** The address type is immutable, so a change requires a new slice. */
  boolean hasDifferentAddressType(JsonNode slice) {
    return !slice.path("addressType").equals(newSlice().path("addressType"));
  }

  /** Returns options that delete the slice only if it is unchanged. */
  static ObjectNode deleteOptionsFor(JsonNode slice) {
    ObjectNode deleteOptions =
        JSON.createObjectNode().put("apiVersion", "v1").put("kind", "DeleteOptions");
    deleteOptions.withObject("preconditions").put("resourceVersion", resourceVersion(slice));
    return deleteOptions;
  }

  private static String resourceVersion(JsonNode slice) {
    return slice.path("metadata").path("resourceVersion").asText();
  }

  static ObjectNode port(int number) {
    return JSON.createObjectNode().put("name", "postgres").put("port", number);
  }

  @Override
  public String toString() {
    return "%s routes to %s (%s, port %d)".formatted(serviceName(), node, canonicalAddress(), port);
  }
}
