package org.failoverdashboard.launcher.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.launcher.CommandContext;

/**
 * Maintains a Kubernetes Service that routes to the primary of each monitored cluster.
 *
 * <p>It runs next to every instance, because any instance can fail together with a primary. Each
 * endpoint carries its term, so a stale writer cannot route clients back to a former primary.
 */
public final class KubernetesServiceController {
  private static final Duration RECONCILE_INTERVAL = Duration.ofSeconds(1);

  /** Services and endpoints are checked again after this many rounds, in case they were deleted. */
  private static final int FULL_CHECK_ROUNDS = 60;

  private final BearerRestClient dashboardClient;
  private final BearerRestClient kubernetesClient;
  private final String namespace;

  /** The last route that was checked against Kubernetes, by cluster name. */
  private final Map<String, Route> verifiedRoutes = new HashMap<>();

  private long roundCount;

  /** Where a cluster's clients belong. It has no addresses if the cluster accepts no writes. */
  private record Route(String id, long term, String node, Set<InetAddress> addresses, int port) {}

  /**
   * @param dashboardUri the URL of a Failover Dashboard instance
   * @param key a file with an API key that can view the clusters
   * @param kubernetesUri the URL of the Kubernetes API
   * @param serviceAccountDirectory the service account directory with token, ca.crt and namespace
   */
  public KubernetesServiceController(
      URI dashboardUri, Path key, URI kubernetesUri, Path serviceAccountDirectory)
      throws IOException {
    this.dashboardClient = new BearerRestClient(dashboardUri, key, Optional.empty());
    this.kubernetesClient =
        new BearerRestClient(
            kubernetesUri,
            serviceAccountDirectory.resolve("token"),
            Optional.of(serviceAccountDirectory.resolve("ca.crt")).filter(Files::exists));
    this.namespace = Files.readString(serviceAccountDirectory.resolve("namespace")).strip();
  }

  /** Runs until the process is terminated. */
  void runForever(CommandContext commandContext) {
    Set<String> lastMessages = Set.of();
    while (true) {
      Set<String> messages = new HashSet<>(reconcile());
      Set<String> previousMessages = lastMessages;
      messages.stream()
          .filter(message -> !previousMessages.contains(message))
          .forEach(commandContext.console()::print);
      lastMessages = messages;

      commandContext.pause(RECONCILE_INTERVAL);
    }
  }

  /**
   * Routes each Service to its cluster's current primary.
   *
   * @return a message for each change or failure
   */
  public List<String> reconcile() {
    if (++roundCount % FULL_CHECK_ROUNDS == 0) {
      verifiedRoutes.clear();
    }
    List<String> messages = new ArrayList<>();
    try {
      Map<String, JsonNode> nodesByCluster = new HashMap<>();
      for (JsonNode cluster : fetchClusters("/api/v1/inventory")) {
        nodesByCluster.put(cluster.path("name").asText(), cluster.path("nodes"));
      }
      for (JsonNode cluster : fetchClusters("/api/v1/status")) {
        String name = cluster.path("name").asText();
        try {
          Route route =
              route(cluster, nodesByCluster.getOrDefault(name, cluster.path("none"))).orElse(null);
          if (route != null
              && !route.equals(verifiedRoutes.get(name))
              && (route.addresses().isEmpty()
                  ? withdraw(name, route, messages)
                  : apply(name, route, messages))) {
            verifiedRoutes.put(name, route);
          }
        } catch (IOException clusterFailure) {
          messages.add("Could not update the Service of %s: %s".formatted(name, clusterFailure));
        }
      }
    } catch (IOException fetchFailure) {
      messages.add("Cannot get the current primaries from Failover Dashboard: " + fetchFailure);
    }
    return messages;
  }

  /**
   * Checks the node's state, because the former primary is still listed at the start of a new term.
   * A primary in maintenance receives traffic, as it does from load balancers.
   */
  private static boolean acceptsWrites(JsonNode cluster) {
    for (JsonNode node : cluster.path("nodes")) {
      if (node.path("name").equals(cluster.path("primary"))) {
        String nodeState = node.path("state").asText();
        boolean primaryInMaintenance =
            nodeState.equals("MAINTENANCE")
                && node.path("role").asText().equals("primary")
                && node.hasNonNull("round_trip_ms");
        return nodeState.equals("PRIMARY") || primaryInMaintenance || node.hasNonNull("simulated");
      }
    }
    return false;
  }

  private JsonNode fetchClusters(String path) throws IOException {
    return dashboardClient
        .get(path)
        .orElseThrow(() -> new IOException(path + " was not found"))
        .path("clusters");
  }

  /** Returns empty while the primary is unknown, which leaves the Service unchanged. */
  private static Optional<Route> route(JsonNode cluster, JsonNode nodes) throws IOException {
    String clusterId = cluster.path("id").asText();
    long term = cluster.path("term").asLong();
    if (cluster.at("/diagnosis/kind").asText().equals("FOLLOWING")) {
      return Optional.of(new Route(clusterId, term, "", Set.of(), 0));
    }
    for (JsonNode node : nodes) {
      if (node.path("name").equals(cluster.path("primary")) && acceptsWrites(cluster)) {
        return Optional.of(
            new Route(
                clusterId,
                term,
                node.path("name").asText(),
                Set.copyOf(List.of(InetAddress.getAllByName(node.path("host").asText()))),
                node.path("port").asInt(PrimaryEndpoint.POSTGRES_PORT)));
      }
    }
    return Optional.empty();
  }

  /** Stops routing to a standby cluster. Returns false if that must be retried. */
  private boolean withdraw(String cluster, Route route, List<String> messages) throws IOException {
    String name = PrimaryService.name(cluster);
    String slicePath = slicesPath() + "/" + name;
    Optional<ObjectNode> withdrawnSlice =
        kubernetesClient
            .get(slicePath)
            .flatMap(slice -> PrimaryEndpoint.withdrawnCopy(slice, route.id(), route.term()));
    if (withdrawnSlice.isPresent()) {
      if (!kubernetesClient.modify("PUT", slicePath, withdrawnSlice.get())) {
        return false;
      }
      messages.add(
          "%s has no ready endpoint, because %s is a standby cluster".formatted(name, cluster));
    }
    return true;
  }

  /** Routes the Service to the primary. Returns false if that must be retried. */
  private boolean apply(String cluster, Route route, List<String> messages) throws IOException {
    String serviceName = PrimaryService.name(cluster);
    JsonNode service = getOrCreateService(serviceName);
    Optional<JsonNode> slice = kubernetesClient.get(slicesPath() + "/" + serviceName);
    Optional<JsonNode> managedSlice = slice.filter(PrimaryEndpoint::isManaged);
    Optional<String> conflict = PrimaryService.findConflict(service, managedSlice.isPresent());
    if (conflict.isPresent()) {
      messages.add(conflict.get());
      // A slice that is no longer updated would route to a former primary after a failover.
      return managedSlice.isEmpty()
          || kubernetesClient.modify(
              "DELETE",
              slicesPath() + "/" + serviceName,
              PrimaryEndpoint.deleteOptionsFor(managedSlice.get()));
    }
    InetAddress address = PrimaryService.chooseAddress(service, route.addresses());
    PrimaryEndpoint endpoint =
        new PrimaryEndpoint(cluster, route.id(), route.term(), route.node(), address, route.port());
    boolean sliceOutdated = slice.filter(endpoint::isUpToDate).isEmpty();
    // Even an unusable address is written, because it replaces that of the former primary.
    if (sliceOutdated && !writeSlice(endpoint, slice)) {
      return false;
    }
    if (!PrimaryService.supports(service, address)) {
      messages.add(
          "%s cannot route to %s, which has only an %s address. Add that family to the Service's ipFamilies, or change the node's host."
              .formatted(serviceName, route.node(), PrimaryService.family(address)));
    } else if (sliceOutdated) {
      messages.add(endpoint.toString());
    }
    return true;
  }

  private JsonNode getOrCreateService(String name) throws IOException {
    String servicesPath = "/api/v1/namespaces/" + namespace + "/services";
    Optional<JsonNode> service = kubernetesClient.get(servicesPath + "/" + name);
    if (service.isEmpty()) {
      kubernetesClient.modify("POST", servicesPath, PrimaryService.create(name));
      service = kubernetesClient.get(servicesPath + "/" + name);
    }
    return service.orElseThrow(() -> new IOException(name + " was deleted after its creation"));
  }

  /** Returns false if the write must be retried in the next round. */
  private boolean writeSlice(PrimaryEndpoint primaryEndpoint, Optional<JsonNode> slice)
      throws IOException {

    if (slice.isEmpty()) {
      return kubernetesClient.modify("POST", slicesPath(), primaryEndpoint.newSlice());
    }
    String slicePath = slicesPath() + "/" + primaryEndpoint.serviceName();
    if (primaryEndpoint.hasDifferentAddressType(slice.get())) {
      kubernetesClient.modify("DELETE", slicePath, PrimaryEndpoint.deleteOptionsFor(slice.get()));
      return false;
    }
    return kubernetesClient.modify("PUT", slicePath, primaryEndpoint.replacementFor(slice.get()));
  }

  private String slicesPath() {
    return "/apis/discovery.k8s.io/v1/namespaces/" + namespace + "/endpointslices";
  }
}
