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
import org.failoverdashboard.launcher.Arguments;
import org.failoverdashboard.launcher.Environment;
import org.failoverdashboard.launcher.LauncherException;

/**
 * Maintains a Kubernetes Service that routes to the primary of each monitored cluster.
 *
 * <p>It runs next to every instance, because any instance can fail together with a primary. Each
 * endpoint carries its term, so a stale writer cannot route clients back to a former primary.
 */
public final class Services {
  private static final Duration ROUND = Duration.ofSeconds(1);

  /** Endpoints are checked again after this many rounds, in case they were deleted. */
  private static final int ROUNDS = 60;

  /** The pod's service account credentials (kubernetes.io, "Service Accounts"). */
  private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

  private final Rest program;
  private final Rest kubernetes;
  private final String namespace;
  private final Map<String, Primary> written = new HashMap<>();

  /**
   * @param program the URL of a Failover Dashboard instance
   * @param key a file with an API key that can view the clusters
   * @param kubernetes the URL of the Kubernetes API
   * @param account the service account directory with token, ca.crt and namespace
   */
  public Services(URI program, Path key, URI kubernetes, Path account) throws IOException {
    this.program = new Rest(program, key, Optional.empty());
    this.kubernetes =
        new Rest(
            kubernetes,
            account.resolve("token"),
            Optional.of(account.resolve("ca.crt")).filter(Files::exists));
    this.namespace = Files.readString(account.resolve("namespace")).strip();
  }

  /** Runs until the process is terminated. */
  public static void run(List<String> given, Environment environment) {
    Arguments arguments = Arguments.parse(given, Set.of("key-file"));
    String key = arguments.option("key-file", "");
    String host = environment.variables().getOrDefault("KUBERNETES_SERVICE_HOST", "");
    if (!arguments.words().isEmpty() || key.isEmpty()) {
      throw new LauncherException(
          "Usage: ./failover services --key-file FILE. The file must contain an API key"
              + " with permission to view the clusters.");
    }
    if (host.isEmpty()) {
      throw new LauncherException(
          "./failover services must run in a Kubernetes pod. See docs/kubernetes.md.");
    }
    String port = environment.variables().getOrDefault("KUBERNETES_SERVICE_PORT", "443");
    URI kubernetes =
        URI.create("https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    try {
      new Services(environment.http(), Path.of(key), kubernetes, ACCOUNT).goOn(environment);
    } catch (IOException e) {
      throw new LauncherException(
          "Cannot read " + ACCOUNT + ". Mount the service account token in the pod.", e);
    }
  }

  private void goOn(Environment environment) {
    Set<String> before = Set.of();
    for (int round = 1; true; round++) {
      Set<String> news = new HashSet<>(follow());
      Set<String> told = before;
      news.stream().filter(each -> !told.contains(each)).forEach(environment.console()::say);
      before = news;
      if (round % ROUNDS == 0) {
        written.clear();
      }
      environment.pause(ROUND);
    }
  }

  /**
   * Routes each Service to its cluster's current primary.
   *
   * @return a message for each change or failure
   */
  public List<String> follow() {
    List<String> news = new ArrayList<>();
    try {
      Map<String, JsonNode> declared = new HashMap<>();
      for (JsonNode cluster : asked("/api/v1/inventory")) {
        declared.put(cluster.path("name").asText(), cluster.path("nodes"));
      }
      for (JsonNode cluster : asked("/api/v1/status")) {
        String name = cluster.path("name").asText();
        for (JsonNode node : declared.getOrDefault(name, cluster.path("none"))) {
          if (node.path("name").equals(cluster.path("primary")) && takesWrites(cluster)) {
            lead(cluster, node, news);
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
  private static boolean takesWrites(JsonNode cluster) {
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

  private JsonNode asked(String path) throws IOException {
    return program
        .get(path)
        .orElseThrow(() -> new IOException(path + " was not found"))
        .path("clusters");
  }

  private void lead(JsonNode seen, JsonNode node, List<String> news) {
    String cluster = seen.path("name").asText();
    try {
      Primary primary =
          new Primary(
              cluster,
              seen.path("id").asText(),
              seen.path("term").asLong(),
              node.path("name").asText(),
              address(node.path("host").asText()),
              node.path("port").asInt(Primary.POSTGRES));
      if (primary.equals(written.get(cluster))) {
        return;
      }
      Optional<JsonNode> slice = kubernetes.get(slices() + "/" + primary.service());
      if (slice.isPresent() && primary.needsNoChangeOf(slice.get())) {
        written.put(cluster, primary);
      } else if (write(primary, slice)) {
        written.put(cluster, primary);
        news.add(primary.toString());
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
  private boolean write(Primary primary, Optional<JsonNode> slice) throws IOException {
    String services = "/api/v1/namespaces/" + namespace + "/services";
    if (kubernetes.get(services + "/" + primary.service()).isEmpty()) {
      kubernetes.change("POST", services, primary.newService());
    }
    if (slice.isEmpty()) {
      return kubernetes.change("POST", slices(), primary.newSlice());
    }
    String place = slices() + "/" + primary.service();
    if (primary.isOfOtherTypeThan(slice.get())) {
      kubernetes.change("DELETE", place, Primary.removalOf(slice.get()));
      return false;
    }
    return kubernetes.change("PUT", place, primary.sliceAfter(slice.get()));
  }

  private String slices() {
    return "/apis/discovery.k8s.io/v1/namespaces/" + namespace + "/endpointslices";
  }
}
