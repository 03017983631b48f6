package org.failoverdashboard.launcher.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.launcher.CliArguments;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/**
 * Maintains a Kubernetes Service that routes to the primary of each monitored cluster.
 *
 * <p>It runs next to every instance, because any instance can fail together with a primary. Each
 * endpoint carries its term, so a stale writer cannot route clients back to a former primary.
 */
public final class KubernetesServiceController {
  private static final Duration ROUND = Duration.ofSeconds(1);

  /** Endpoints are checked again after this many rounds, in case they were deleted. */
  private static final int ROUNDS = 60;

  /** The pod's service account credentials (kubernetes.io, "Service Accounts"). */
  private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

  private final BearerRestClient program;
  private final BearerRestClient kubernetes;
  private final String namespace;
  private final Map<String, PrimaryEndpoint> written = new HashMap<>();

  /**
   * @param program the URL of a Failover Dashboard instance
   * @param key a file with an API key that can view the clusters
   * @param kubernetes the URL of the Kubernetes API
   * @param account the service account directory with token, ca.crt and namespace
   */
  public KubernetesServiceController(URI program, Path key, URI kubernetes, Path account)
      throws IOException {
    this.program = new BearerRestClient(program, key, Optional.empty());
    this.kubernetes =
        new BearerRestClient(
            kubernetes,
            account.resolve("token"),
            Optional.of(account.resolve("ca.crt")).filter(Files::exists));
    this.namespace = Files.readString(account.resolve("namespace")).strip();
  }

  /** Runs until the process is terminated. */
  public static void run(List<String> given, CommandContext commandContext) {
    CliArguments arguments = CliArguments.parse(given, Set.of("key-file"));
    String key = arguments.option("key-file", "");
    String host = commandContext.variables().getOrDefault("KUBERNETES_SERVICE_HOST", "");
    if (!arguments.words().isEmpty() || key.isEmpty()) {
      throw new LauncherException(
          "Usage: ./failover services --key-file FILE. The file must contain an API key"
              + " with permission to view the clusters.");
    }
    if (host.isEmpty()) {
      throw new LauncherException(
          "./failover services must run in a Kubernetes pod. See docs/getting-started/installation.md.");
    }
    String port = commandContext.variables().getOrDefault("KUBERNETES_SERVICE_PORT", "443");
    URI kubernetes =
        URI.create("https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    try {
      new KubernetesServiceController(commandContext.http(), Path.of(key), kubernetes, ACCOUNT)
          .runForever(commandContext);
    } catch (IOException e) {
      throw new LauncherException(
          "Cannot read " + ACCOUNT + ". Mount the service account token in the pod.", e);
    }
  }

  private void runForever(CommandContext commandContext) {
    Set<String> before = Set.of();
    for (int round = 1; true; round++) {
      Set<String> news = new HashSet<>(reconcile());
      Set<String> told = before;
      news.stream().filter(each -> !told.contains(each)).forEach(commandContext.console()::print);
      before = news;
      if (round % ROUNDS == 0) {
        written.clear();
      }
      commandContext.pause(ROUND);
    }
  }

  /**
   * Routes each Service to its cluster's current primary.
   *
   * @return a message for each change or failure
   */
  public List<String> reconcile() {
    List<String> news = new ArrayList<>();
    try {
      Map<String, JsonNode> declared = new HashMap<>();
      for (JsonNode cluster : fetchClusters("/api/v1/inventory")) {
        declared.put(cluster.path("name").asText(), cluster.path("nodes"));
      }
      for (JsonNode cluster : fetchClusters("/api/v1/status")) {
        String name = cluster.path("name").asText();
        for (JsonNode node : declared.getOrDefault(name, cluster.path("none"))) {
          if (node.path("name").equals(cluster.path("primary")) && acceptsWrites(cluster)) {
            route(cluster, node, news);
          }
        }
      }
    } catch (IOException away) {
      news.add("Cannot get the current primaries from Failover Dashboard: " + away);
    }
    return news;
  }

  /**
   * Checks the node's state, because the former primary is still listed at the start of a new term.
   * A primary in maintenance receives traffic, as it does from load balancers.
   */
  private static boolean acceptsWrites(JsonNode cluster) {
    for (JsonNode node : cluster.path("nodes")) {
      if (node.path("name").equals(cluster.path("primary"))) {
        String state = node.path("state").asText();
        boolean maintained =
            state.equals("MAINTENANCE")
                && node.path("role").asText().equals("primary")
                && node.hasNonNull("round_trip_ms");
        return state.equals("PRIMARY") || maintained || node.hasNonNull("simulated");
      }
    }
    return false;
  }

  private JsonNode fetchClusters(String path) throws IOException {
    return program
        .get(path)
        .orElseThrow(() -> new IOException(path + " was not found"))
        .path("clusters");
  }

  private void route(JsonNode seen, JsonNode node, List<String> news) {
    String cluster = seen.path("name").asText();
    try {
      PrimaryEndpoint primaryEndpoint =
          new PrimaryEndpoint(
              cluster,
              seen.path("id").asText(),
              seen.path("term").asLong(),
              node.path("name").asText(),
              address(node.path("host").asText()),
              node.path("port").asInt(PrimaryEndpoint.POSTGRES));
      if (primaryEndpoint.equals(written.get(cluster))) {
        return;
      }
      Optional<JsonNode> slice = kubernetes.get(slices() + "/" + primaryEndpoint.service());
      if (slice.isPresent() && primaryEndpoint.needsNoChangeOf(slice.get())) {
        written.put(cluster, primaryEndpoint);
      } else if (write(primaryEndpoint, slice)) {
        written.put(cluster, primaryEndpoint);
        news.add(primaryEndpoint.toString());
      }
    } catch (IOException refused) {
      news.add("Could not update the Service of %s: %s".formatted(cluster, refused));
    }
  }

  /** Picks the lowest address, so that all instances choose the same one. */
  private static InetAddress address(String host) throws IOException {
    return Stream.of(InetAddress.getAllByName(host))
        .min(Comparator.comparing(InetAddress::getHostAddress))
        .orElseThrow();
  }

  /** Returns false if the write must be retried in the next round. */
  private boolean write(PrimaryEndpoint primaryEndpoint, Optional<JsonNode> slice)
      throws IOException {
    String services = "/api/v1/namespaces/" + namespace + "/services";
    if (kubernetes.get(services + "/" + primaryEndpoint.service()).isEmpty()) {
      kubernetes.change("POST", services, primaryEndpoint.newService());
    }
    if (slice.isEmpty()) {
      return kubernetes.change("POST", slices(), primaryEndpoint.newSlice());
    }
    String place = slices() + "/" + primaryEndpoint.service();
    if (primaryEndpoint.isOfOtherTypeThan(slice.get())) {
      kubernetes.change("DELETE", place, PrimaryEndpoint.removalOf(slice.get()));
      return false;
    }
    return kubernetes.change("PUT", place, primaryEndpoint.sliceAfter(slice.get()));
  }

  private String slices() {
    return "/apis/discovery.k8s.io/v1/namespaces/" + namespace + "/endpointslices";
  }
}
