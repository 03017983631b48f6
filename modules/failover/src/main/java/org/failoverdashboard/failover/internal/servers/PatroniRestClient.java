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
import org.failoverdashboard.core.supervise.operations.ManagerClient;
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

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

  /**
   * Patroni responds when the operation ends, or after twice its {@code loop_wait} and at least 20
   * s ({@code poll_failover_result} in {@code patroni/api.py}).
   */
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(90);

  private static final String CLUSTER_PATH = "/cluster";
  private static final String CONFIG_PATH = "/config";

  private static final int HTTP_OK = 200;
  private static final int HTTP_UNAUTHORIZED = 401;
  private static final int HTTP_FORBIDDEN = 403;
  private static final String CERTIFICATE_SETTINGS =
      "FAILOVER_PATRONI_CERTIFICATE_FILE and FAILOVER_PATRONI_KEY_FILE";

  /** With this status or higher, the operation may have started. */
  private static final int HTTP_SERVER_ERROR = 500;

  /** After these messages, Patroni no longer works on the request. */
  private static final Set<String> FAILURE_MESSAGES =
      Set.of("Switchover failed", "Failover failed", "failed to write failover key into DCS");

  private static final int MAX_RESPONSE_BYTES = 1_000_000;
  private static final int MAX_MESSAGE_LENGTH = 300;

  private final Inventory inventory;
  private final ObjectMapper jsonMapper = new ObjectMapper();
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
    return switch (send(cluster, primaryFirst(cluster), "GET", CLUSTER_PATH, null, READ_TIMEOUT)) {
      case NoResponse(boolean _, String reason) -> ManagerStatus.unresponsive(reason);
      case Answered(Node node, int statusCode, String body) when statusCode == HTTP_OK ->
          parseStatus(cluster, node, body);
      case Answered answered -> ManagerStatus.unresponsive(describeResponse(answered));
    };
  }

  /**
   * Returns why the node denies changes, or null. Patroni checks access first, and then rejects the
   * empty patch with status 400. Plain HTTP is not tested, because that would keep exposing the
   * password.
   */
  private @Nullable String denialReason(Cluster cluster, Node node) throws InterruptedException {
    PatroniApi api = inventory.patroni(cluster.id()).orElse(null);
    return api != null
            && api.tls()
            && api.trusts(node)
            && send(api, node, "PATCH", CONFIG_PATH, Map.of(), READ_TIMEOUT)
                instanceof Answered answered
            && (answered.status() == HTTP_UNAUTHORIZED || answered.status() == HTTP_FORBIDDEN)
        ? describeResponse(answered)
        : null;
  }

  private ManagerStatus parseStatus(Cluster cluster, Node node, String body)
      throws InterruptedException {
    try {
      JsonNode root = jsonMapper.readTree(body);
      List<Member> members = new ArrayList<>();
      root.path("members").forEach(member -> members.add(parseMember(member)));
      return members.isEmpty()
          ? ManagerStatus.unresponsive("the response lists no members: " + truncate(body))
          : new ManagerStatus(
              root.path("pause").asBoolean(), members, null, denialReason(cluster, node));
    } catch (JsonProcessingException parseError) {
      return ManagerStatus.unresponsive("the response is not from Patroni: " + truncate(body));
    }
  }

  private static Member parseMember(JsonNode memberJson) {
    String host = memberJson.path("host").asText();
    int port = memberJson.path("port").asInt();
    return new Member(
        memberJson.path("name").asText(),
        memberJson.path("role").asText(),
        memberJson.path("state").asText(),
        host.isEmpty() || port < 1 ? null : new HostPort(host, port),
        memberJson.path("pending_restart").asBoolean(),
        isExcludedFromFailover(memberJson.path("tags")));
  }

  /** Patroni treats a {@code failover_priority} of 0 or less like {@code nofailover}. */
  private static boolean isExcludedFromFailover(JsonNode tags) {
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
      Cluster cluster,
      DecisionOutcome requestedOutcome,
      ManagerStatus knownStatus,
      @Nullable Node target)
      throws InterruptedException {
    Map<String, @Nullable Object> body = new LinkedHashMap<>();
    boolean isSwitchover = requestedOutcome == DecisionOutcome.SWITCH_OVER;
    if (isSwitchover) {
      knownStatus.leader().ifPresent(leader -> body.put("leader", leader.name()));
    }
    Optional.ofNullable(target)
        .flatMap(knownStatus::member)
        .ifPresent(candidate -> body.put("candidate", candidate.name()));
    return toResponse(
        isSwitchover
            ? send(cluster, primaryFirst(cluster), "POST", "/switchover", body, CHANGE_TIMEOUT)
            : send(cluster, standbys(cluster, target), "POST", "/failover", body, CHANGE_TIMEOUT));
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
    if (send(cluster, primaryFirst(cluster), "GET", CONFIG_PATH, null, READ_TIMEOUT)
            instanceof Answered(Node _, int statusCode, String body)
        && statusCode == HTTP_OK) {
      try {
        return jsonMapper.readValue(body, new TypeReference<Map<String, Object>>() {});
      } catch (JsonProcessingException parseError) {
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
    return toResponse(send(cluster, nodes, "PATCH", CONFIG_PATH, config, READ_TIMEOUT));
  }

  /**
   * Patroni responds with 503 both after a failure and when it stops waiting for the result
   * ("status unknown"). It responds with 200 even if another member than the candidate took the
   * leader key.
   */
  private static ManagerResponse toResponse(CallResult callResult) {
    return switch (callResult) {
      case Answered answered -> {
        boolean succeeded = answered.status() == HTTP_OK;
        boolean serverError = answered.status() >= HTTP_SERVER_ERROR;
        String message = describeResponse(answered);
        yield (succeeded && message.contains("\" instead of \""))
                || (serverError && !FAILURE_MESSAGES.contains(message))
            ? ManagerResponse.inProgress(message)
            : new ManagerResponse(succeeded, succeeded || serverError, message);
      }
      case NoResponse(boolean requestSent, String reason) ->
          new ManagerResponse(false, requestSent, reason, requestSent);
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
    } catch (MissingSecretException missingSecret) {
      return new NoResponse(
          false, "cannot read the Patroni password: " + missingSecret.getMessage());
    }
    if (api.isEmpty()) {
      return new NoResponse(false, "the cluster's patroni field is no longer set");
    }
    List<String> failures = new ArrayList<>();
    for (Node node : nodes) {
      if (body != null && !api.get().trusts(node)) {
        failures.add(
            node.name()
                + ": the node was added after the Patroni password was saved; enter the password"
                + " again");
        continue;
      }
      if (body != null
          && send(api.get(), node, "GET", CLUSTER_PATH, null, READ_TIMEOUT)
              instanceof NoResponse(boolean _, String failureReason)) {
        failures.add(node.name() + ": " + failureReason);
        continue;
      }
      CallResult callResult = send(api.get(), node, method, path, body, timeout);
      if (!(callResult instanceof NoResponse(boolean requestSent, String reason))) {
        return callResult;
      }
      failures.add(node.name() + ": " + reason);
      if (requestSent && body != null) {
        return new NoResponse(true, String.join("; ", failures));
      }
    }
    return new NoResponse(false, String.join("; ", failures));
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
    Optional<String> refusal = ForbiddenAddresses.refusal(node.address().host());
    if (refusal.isPresent()) {
      return new NoResponse(false, refusal.get());
    }
    BoundedHttpClient client;
    try {
      client = clients.client(api.tls());
    } catch (IOException clientError) {
      return new NoResponse(false, "cannot set up TLS; " + clientError.getMessage());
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
                      : BodyPublishers.ofString(jsonMapper.writeValueAsString(body)));
      if (body != null) {
        request.header("Content-Type", "application/json");
        authorizationHeader(api).ifPresent(it -> request.header("Authorization", it));
      }
      HttpResponse<String> response = client.send(request.build(), MAX_RESPONSE_BYTES);
      return new Answered(node, response.statusCode(), response.body());
    } catch (IllegalArgumentException invalidRequest) {
      return new NoResponse(
          false,
          "no request can be made to "
              + node.address().host()
              + ": "
              + invalidRequest.getMessage());
    } catch (HttpConnectTimeoutException | ConnectException connectFailure) {
      return new NoResponse(false, "cannot connect to " + api.of(node, ""));
    } catch (SSLException error) {
      return new NoResponse(
          !(error instanceof SSLHandshakeException),
          "TLS failed: "
              + error.getMessage()
              + "; check that Patroni uses TLS and that its CA is in FAILOVER_NODES_CA_FILE"
              + hint);
    } catch (HttpTimeoutException timeoutError) {
      return new NoResponse(true, "no response within " + timeout.toSeconds() + " s");
    } catch (IOException ioError) {
      return new NoResponse(true, "the connection failed: " + ioError.getMessage() + hint);
    }
  }

  /** Patroni requires authentication only for changes. */
  private static Optional<String> authorizationHeader(PatroniApi api) {
    if (api.user() == null) {
      return Optional.empty();
    }
    String credentials = api.user() + ":" + (api.password() == null ? "" : api.password());
    return Optional.of(
        "Basic "
            + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)));
  }

  /** Patroni's own messages are plain text. Other responses are reduced to their status. */
  private static String describeResponse(Answered answered) {
    String body = answered.body().strip();
    String message =
        body.isEmpty() || body.startsWith("<") || body.startsWith("{")
            ? "HTTP status " + answered.status()
            : truncate(body);
    return switch (answered.status()) {
      case HTTP_UNAUTHORIZED ->
          message + "; a user name and password are required: https://user:password@{host}:8008";
      case HTTP_FORBIDDEN ->
          message
              + (message.contains("certificate")
                  ? "; set " + CERTIFICATE_SETTINGS
                  : "; add this instance to Patroni's restapi.allowlist");
      default -> message;
    };
  }

  private static String truncate(String text) {
    String line = text.replaceAll("\\s+", " ").strip();
    return line.length() > MAX_MESSAGE_LENGTH ? line.substring(0, MAX_MESSAGE_LENGTH) + "…" : line;
  }
}
