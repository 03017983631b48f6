package org.failoverdashboard.failover.internal.servers;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.network.BoundedHttpClient;
import org.failoverdashboard.common.network.ForbiddenAddresses;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.core.supervise.orders.ManagerClient;
import org.failoverdashboard.failover.api.PatroniClientCertificate;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.jspecify.annotations.Nullable;

/**
 * A client for the Patroni REST API. Any member responds for the whole cluster. Requests go only to
 * declared nodes, without redirects or proxies.
 */
@Typed(PatroniRestClient.class)
@SingletonBean
public final class PatroniRestClient implements ManagerClient {

  private static final Duration QUESTION = Duration.ofSeconds(5);

  /**
   * Patroni responds when the operation ends, or after twice its {@code loop_wait} and at least 20
   * s ({@code poll_failover_result} in {@code patroni/api.py}).
   */
  private static final Duration ORDER = Duration.ofSeconds(90);

  private static final String CLUSTER = "/cluster";
  private static final String CONFIG = "/config";

  private static final int OK = 200;
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final String CERTIFICATE_SETTINGS =
      "FAILOVER_PATRONI_CERTIFICATE_FILE and FAILOVER_PATRONI_KEY_FILE";

  /** With this status or higher, the operation may have started. */
  private static final int BROKEN = 500;

  /** After these messages, Patroni no longer works on the request. */
  private static final Set<String> FAILURES =
      Set.of("Switchover failed", "Failover failed", "failed to write failover key into DCS");

  private static final int LONGEST_ANSWER = 1_000_000;
  private static final int LONGEST_WORDS = 300;

  private final Inventory inventory;
  private final ObjectMapper json = new ObjectMapper();
  private final PatroniHttpClients clients;

  private sealed interface CallResult {}

  /** A member's response. */
  private record Answered(Node node, int status, String body) implements CallResult {}

  /**
   * No member responded.
   *
   * @param sent whether the request may have been received
   */
  private record NoResponse(boolean sent, String why) implements CallResult {}

  @Inject
  public PatroniRestClient(Inventory inventory, PatroniClientCertificate certificate) {
    this.clients = new PatroniHttpClients(inventory, certificate);
    this.inventory = inventory;
  }

  @Override
  public boolean manages(ClusterId cluster) {
    return inventory.hasPatroni(cluster);
  }

  /** {@code GET /cluster}. */
  @Override
  public ManagerStatus status(Cluster cluster) throws InterruptedException {
    return switch (send(cluster, primaryFirst(cluster), "GET", CLUSTER, null, QUESTION)) {
      case NoResponse(boolean _, String why) -> ManagerStatus.unresponsive(why);
      case Answered(Node node, int status, String body) when status == OK ->
          read(cluster, node, body);
      case Answered answered -> ManagerStatus.unresponsive(describe(answered));
    };
  }

  /**
   * Returns why the node denies changes, or null. Patroni checks access first, and then rejects the
   * empty patch with status 400. Plain HTTP is not tested, because that would keep exposing the
   * password.
   */
  private @Nullable String denial(Cluster cluster, Node node) throws InterruptedException {
    PatroniApi api = inventory.patroni(cluster.id()).orElse(null);
    return api != null
            && api.tls()
            && api.trusts(node)
            && send(api, node, "PATCH", CONFIG, Map.of(), QUESTION) instanceof Answered answered
            && (answered.status() == UNAUTHORIZED || answered.status() == FORBIDDEN)
        ? describe(answered)
        : null;
  }

  private ManagerStatus read(Cluster cluster, Node node, String body) throws InterruptedException {
    try {
      JsonNode said = json.readTree(body);
      List<Member> members = new ArrayList<>();
      said.path("members").forEach(member -> members.add(member(member)));
      return members.isEmpty()
          ? ManagerStatus.unresponsive("the response lists no members: " + shortened(body))
          : new ManagerStatus(said.path("pause").asBoolean(), members, null, denial(cluster, node));
    } catch (JsonProcessingException other) {
      return ManagerStatus.unresponsive("the response is not from Patroni: " + shortened(body));
    }
  }

  private static Member member(JsonNode said) {
    String host = said.path("host").asText();
    int port = said.path("port").asInt();
    return new Member(
        said.path("name").asText(),
        said.path("role").asText(),
        said.path("state").asText(),
        host.isEmpty() || port < 1 ? null : new HostPort(host, port),
        said.path("pending_restart").asBoolean(),
        isBarred(said.path("tags")));
  }

  /** Patroni treats a {@code failover_priority} of 0 or less like {@code nofailover}. */
  private static boolean isBarred(JsonNode tags) {
    return tags.hasNonNull("nofailover")
        ? tags.path("nofailover").asBoolean()
        : tags.path("failover_priority").asInt(1) <= 0;
  }

  /**
   * Sends {@code POST /switchover} or {@code POST /failover}. The latter demotes any current
   * leader, so it is never sent to the failed primary's host, which could process it much later.
   */
  @Override
  public ManagerResponse changeLeader(
      Cluster cluster, DecisionOutcome wanted, ManagerStatus known, @Nullable Node target)
      throws InterruptedException {
    Map<String, @Nullable Object> body = new LinkedHashMap<>();
    boolean planned = wanted == DecisionOutcome.SWITCH_OVER;
    if (planned) {
      known.leader().ifPresent(leader -> body.put("leader", leader.name()));
    }
    Optional.ofNullable(target)
        .flatMap(known::member)
        .ifPresent(candidate -> body.put("candidate", candidate.name()));
    return answer(
        planned
            ? send(cluster, primaryFirst(cluster), "POST", "/switchover", body, ORDER)
            : send(cluster, standbys(cluster, target), "POST", "/failover", body, ORDER));
  }

  /** Pauses or resumes Patroni through {@code PATCH /config}. */
  public ManagerResponse pause(Cluster cluster, boolean paused) throws InterruptedException {
    Map<String, @Nullable Object> body = new HashMap<>();
    body.put("pause", paused ? Boolean.TRUE : null);
    return patchConfig(cluster, null, body);
  }

  /** {@code GET /config}. */
  @Override
  public Map<String, Object> config(Cluster cluster) throws InterruptedException {
    if (send(cluster, primaryFirst(cluster), "GET", CONFIG, null, QUESTION)
            instanceof Answered(Node _, int status, String body)
        && status == OK) {
      try {
        return json.readValue(body, new TypeReference<Map<String, Object>>() {});
      } catch (JsonProcessingException other) {
        return Map.of();
      }
    }
    return Map.of();
  }

  /** {@code PATCH /config}. */
  @Override
  public ManagerResponse patchConfig(
      Cluster cluster, @Nullable Node first, Map<String, @Nullable Object> config)
      throws InterruptedException {
    List<Node> nodes =
        primaryFirst(cluster).stream()
            .sorted(Comparator.comparing(node -> !node.equals(first)))
            .toList();
    return answer(send(cluster, nodes, "PATCH", CONFIG, config, QUESTION));
  }

  /**
   * Patroni responds with 503 both after a failure and when it stops waiting for the result
   * ("status unknown"). It responds with 200 even if another member than the candidate took the
   * leader key.
   */
  private static ManagerResponse answer(CallResult callResult) {
    return switch (callResult) {
      case Answered answered -> {
        boolean done = answered.status() == OK;
        boolean broken = answered.status() >= BROKEN;
        String message = describe(answered);
        yield (done && message.contains("\" instead of \""))
                || (broken && !FAILURES.contains(message))
            ? ManagerResponse.inProgress(message)
            : new ManagerResponse(done, done || broken, message);
      }
      case NoResponse(boolean sent, String why) -> new ManagerResponse(false, sent, why, sent);
    };
  }

  /**
   * Tries the nodes in turn. A change is sent only once, and only to a node that has just
   * responded, because a frozen host would process it later.
   */
  private CallResult send(
      Cluster cluster,
      List<Node> nodes,
      String method,
      String path,
      @Nullable Map<String, @Nullable Object> body,
      Duration timeout)
      throws InterruptedException {
    Optional<PatroniApi> api;
    try {
      api = inventory.patroni(cluster.id());
    } catch (MissingSecretException unreadable) {
      return new NoResponse(false, "cannot read the Patroni password: " + unreadable.getMessage());
    }
    if (api.isEmpty()) {
      return new NoResponse(false, "the cluster's patroni field is no longer set");
    }
    List<String> silent = new ArrayList<>();
    for (Node node : nodes) {
      if (body != null && !api.get().trusts(node)) {
        silent.add(
            node.name()
                + ": the node was added after the Patroni password was saved; enter the password"
                + " again");
        continue;
      }
      if (body != null
          && send(api.get(), node, "GET", CLUSTER, null, QUESTION)
              instanceof NoResponse(boolean _, String still)) {
        silent.add(node.name() + ": " + still);
        continue;
      }
      CallResult callResult = send(api.get(), node, method, path, body, timeout);
      if (!(callResult instanceof NoResponse(boolean sent, String why))) {
        return callResult;
      }
      silent.add(node.name() + ": " + why);
      if (sent && body != null) {
        return new NoResponse(true, String.join("; ", silent));
      }
    }
    return new NoResponse(false, String.join("; ", silent));
  }

  private static List<Node> primaryFirst(Cluster cluster) {
    return cluster.nodes().stream()
        .sorted(Comparator.comparing(node -> !node.id().equals(cluster.primary())))
        .toList();
  }

  private static List<Node> standbys(Cluster cluster, @Nullable Node first) {
    return cluster.nodes().stream()
        .filter(node -> !node.id().equals(cluster.primary()))
        .sorted(Comparator.comparing(node -> !node.equals(first)))
        .toList();
  }

  private CallResult send(
      PatroniApi api,
      Node node,
      String method,
      String path,
      @Nullable Map<String, @Nullable Object> body,
      Duration timeout)
      throws InterruptedException {
    Optional<String> refused = ForbiddenAddresses.refusal(node.address().host());
    if (refused.isPresent()) {
      return new NoResponse(false, refused.get());
    }
    BoundedHttpClient client;
    try {
      client = clients.get(api.tls());
    } catch (IOException unusable) {
      return new NoResponse(false, "cannot set up TLS; " + unusable.getMessage());
    }
    // A server that rejects a client certificate may just close the connection.
    String hint =
        api.tls() ? "; if Patroni has verify_client set, check " + CERTIFICATE_SETTINGS : "";
    try {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(api.of(node, path))
              .timeout(timeout)
              .method(
                  method,
                  body == null
                      ? BodyPublishers.noBody()
                      : BodyPublishers.ofString(json.writeValueAsString(body)));
      if (body != null) {
        request.header("Content-Type", "application/json");
        authorization(api).ifPresent(it -> request.header("Authorization", it));
      }
      HttpResponse<String> answer = client.send(request.build(), LONGEST_ANSWER);
      return new Answered(node, answer.statusCode(), answer.body());
    } catch (IllegalArgumentException unfit) {
      return new NoResponse(
          false, "no request can be made to " + node.address().host() + ": " + unfit.getMessage());
    } catch (HttpConnectTimeoutException | ConnectException unreachable) {
      return new NoResponse(false, "cannot connect to " + api.of(node, ""));
    } catch (SSLException error) {
      return new NoResponse(
          !(error instanceof SSLHandshakeException),
          "TLS failed: "
              + error.getMessage()
              + "; check that Patroni uses TLS and that its CA is in FAILOVER_NODES_CA_FILE"
              + hint);
    } catch (HttpTimeoutException slow) {
      return new NoResponse(true, "no response within " + timeout.toSeconds() + " s");
    } catch (IOException broken) {
      return new NoResponse(true, "the connection failed: " + broken.getMessage() + hint);
    }
  }

  /** Patroni requires authentication only for changes. */
  private static Optional<String> authorization(PatroniApi api) {
    if (api.user() == null) {
      return Optional.empty();
    }
    String both = api.user() + ":" + (api.password() == null ? "" : api.password());
    return Optional.of(
        "Basic " + Base64.getEncoder().encodeToString(both.getBytes(StandardCharsets.UTF_8)));
  }

  /** Patroni's own messages are plain text. Other responses are reduced to their status. */
  private static String describe(Answered answered) {
    String said = answered.body().strip();
    String words =
        said.isEmpty() || said.startsWith("<") || said.startsWith("{")
            ? "HTTP status " + answered.status()
            : shortened(said);
    return switch (answered.status()) {
      case UNAUTHORIZED ->
          words + "; a user name and password are required: https://user:password@{host}:8008";
      case FORBIDDEN ->
          words
              + (words.contains("certificate")
                  ? "; set " + CERTIFICATE_SETTINGS
                  : "; add this instance to Patroni's restapi.allowlist");
      default -> words;
    };
  }

  private static String shortened(String text) {
    String line = text.replaceAll("\\s+", " ").strip();
    return line.length() > LONGEST_WORDS ? line.substring(0, LONGEST_WORDS) + "…" : line;
  }
}
