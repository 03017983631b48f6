package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.core.domain.PatroniStandbyConfig;
import org.failoverdashboard.core.supervise.operations.ManagerClient.ManagerResponse;
import org.failoverdashboard.failover.api.PatroniClientCertificate;
import org.failoverdashboard.failover.internal.Clusters;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PatroniRestClientTest extends FixedInventory {
  private static final ManagerStatus KNOWN_STATUS =
      new ManagerStatus(
          false,
          List.of(
              new Member("n1", "leader", "running", null, false),
              new Member("n2", "replica", "streaming", null, false),
              new Member("n3", "replica", "streaming", null, false)),
          null);

  private final StandInPatroni patroni = new StandInPatroni("127.0.0.2", 0);
  private final Cluster cluster = clusterOf(node("n1", 1), node("n2", 2));
  private @Nullable PatroniApi api =
      new PatroniApi(false, patroni.port(), "op", null)
          .withSecret(PatroniApi.secret(List.of("127.0.0.1", "127.0.0.2", "127.0.0.3"), "s:t"));
  private final PatroniRestClient rest = new PatroniRestClient(this, PatroniClientCertificate.NONE);

  PatroniRestClientTest() throws IOException {}

  /** The first of them is the primary. */
  private static Cluster clusterOf(Node... nodes) {
    return Clusters.orders(new UUID(0, 100), List.of(nodes));
  }

  private static Node node(String name, int number) {
    return node(name, number, "127.0.0." + number);
  }

  private static Node node(String name, int number, String host) {
    return NodeFixtures.node(new UUID(0, number), name, "here", new HostPort(host, 5432));
  }

  @AfterEach
  void stop() {
    patroni.close();
  }

  /** Nothing listens on the first node. */
  @Test
  void readsClusterFromAnyMember() throws InterruptedException {
    ManagerStatus status = rest.status(cluster);

    assertThat(status.silence()).isNull();
    assertThat(status.paused()).isTrue();
    assertThat(patroni.requests).as("access is not tested without TLS").isEmpty();
    assertThat(status.leader()).map(Member::name).contains("n1");
    assertThat(status.member(cluster.nodes().getLast()))
        .contains(
            new Member("n2", "replica", "streaming", new HostPort("127.0.0.2", 5432), true, true));
  }

  @Test
  void sendsOperationInDocumentedFormat() throws InterruptedException {
    assertThat(
            rest.changeLeader(
                cluster, DecisionOutcome.SWITCH_OVER, KNOWN_STATUS, cluster.nodes().getLast()))
        .isEqualTo(new ManagerResponse(true, true, "Successfully switched over to \"n2\""));
    rest.changeLeader(cluster, DecisionOutcome.FAIL_OVER, KNOWN_STATUS, cluster.nodes().getLast());
    rest.pause(cluster, true);
    rest.pause(cluster, false);

    assertThat(patroni.requests)
        .containsExactly(
            "POST /switchover {\"leader\":\"n1\",\"candidate\":\"n2\"}",
            "POST /failover {\"candidate\":\"n2\"}",
            "PATCH /config {\"pause\":true}",
            "PATCH /config {\"pause\":null}");
  }

  @Test
  void readsAndPatchesConfiguration() throws InterruptedException {
    assertThat(rest.config(cluster)).containsEntry("ttl", 30);

    Map<String, @Nullable Object> patch =
        PatroniStandbyConfig.following(new HostPort("n1", 5432)).redirection();
    assertThat(rest.patchConfig(cluster, cluster.nodes().getLast(), patch).done()).isTrue();

    assertThat(patroni.requests)
        .containsExactly(
            "PATCH /config {\"standby_cluster\":{\"host\":\"n1\",\"port\":\"5432\",\"primary_slot_name\":null}}");
  }

  @Test
  void distinguishesRefusedRequestFromPossiblyStartedOperation() throws InterruptedException {
    patroni.responseBody = "leader name does not match";
    patroni.status = 412;
    assertThat(rest.changeLeader(cluster, DecisionOutcome.SWITCH_OVER, KNOWN_STATUS, null))
        .isEqualTo(new ManagerResponse(false, false, "leader name does not match"));

    patroni.responseBody = "Switchover failed";
    patroni.status = 503;
    assertThat(rest.changeLeader(cluster, DecisionOutcome.SWITCH_OVER, KNOWN_STATUS, null))
        .isEqualTo(new ManagerResponse(false, true, "Switchover failed"));
  }

  @ParameterizedTest
  @CsvSource({
    "503, Switchover status unknown",
    "503, Failover status unknown after 20 seconds; operation may still be in progress",
    "504, Gateway Timeout",
    "200, Switched over to \"n3\" instead of \"n2\""
  })
  void uncertainResponseIsReportedAsInProgress(int status, String message)
      throws InterruptedException {
    patroni.status = status;
    patroni.responseBody = message;

    assertThat(rest.changeLeader(cluster, DecisionOutcome.SWITCH_OVER, KNOWN_STATUS, null))
        .isEqualTo(ManagerResponse.inProgress(message));
  }

  @Test
  void explainsMissingCredentials() throws InterruptedException {
    api = new PatroniApi(false, patroni.port(), null, null);

    assertThat(rest.changeLeader(cluster, DecisionOutcome.SWITCH_OVER, KNOWN_STATUS, null).words())
        .contains("no auth header received", "https://user:password@{host}:8008");
  }

  /** Otherwise any user who may add a node could obtain the password. */
  @Test
  void withholdsPasswordFromNodeAddedLater() throws InterruptedException {
    api =
        new PatroniApi(false, patroni.port(), "op", null)
            .withSecret(PatroniApi.secret(List.of("127.0.0.1"), "s:t"));

    assertThat(rest.changeLeader(cluster, DecisionOutcome.SWITCH_OVER, KNOWN_STATUS, null).done())
        .isFalse();
    assertThat(patroni.requests).isEmpty();
    assertThat(rest.status(cluster).silence()).as("questions need none").isNull();
  }

  /** When its host returns, its Patroni would process the request and demote the current leader. */
  @Test
  void doesNotSendFailoverToFailedPrimary() throws InterruptedException {
    Cluster failedCluster = clusterOf(node("n2", 2), node("n1", 1), node("n3", 3));

    ManagerResponse response =
        rest.changeLeader(
            failedCluster,
            DecisionOutcome.FAIL_OVER,
            KNOWN_STATUS,
            failedCluster.nodes().getLast());

    assertThat(response.begun()).isFalse();
    assertThat(response.words()).startsWith("n3: ").contains("; n1: ").doesNotContain("n2");
    assertThat(patroni.requests).isEmpty();
  }

  /** The host would execute the request later, when it resumes. */
  @Test
  void sendsNoOperationToFrozenHost() throws IOException, InterruptedException {
    try (ServerSocket frozenServer =
        new ServerSocket(patroni.port(), 1, InetAddress.getByName("127.0.0.3"))) {
      frozenServer.setSoTimeout(1_000);
      Cluster partlyFrozenCluster = clusterOf(node("n1", 1), node("n3", 3), node("n2", 2));

      ManagerResponse response =
          rest.changeLeader(
              partlyFrozenCluster,
              DecisionOutcome.FAIL_OVER,
              KNOWN_STATUS,
              partlyFrozenCluster.nodes().get(1));

      assertThat(response.done()).isTrue();
      try (Socket acceptedSocket = frozenServer.accept()) {
        acceptedSocket.setSoTimeout(1_000);
        assertThat(
                new String(acceptedSocket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
            .startsWith("GET /cluster ")
            .doesNotContain("POST");
      }
    }
  }

  @Test
  @Timeout(20)
  void timesOutWhenTheResponseBodyStalls() throws IOException, InterruptedException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 100);
          exchange.getResponseBody().write('{');
          exchange.getResponseBody().flush();
        });
    server.start();
    try {
      api = new PatroniApi(false, server.getAddress().getPort(), null, null);

      assertThat(rest.status(clusterOf(node("n1", 1))).silence())
          .contains("no response within 5 s");
    } finally {
      server.stop(0);
    }
  }

  /** An invalid host must not abort the readiness checks or the operations that depend on them. */
  @Test
  void treatsInvalidHostAsUnreachable() throws InterruptedException {
    Cluster invalidHostCluster = clusterOf(node("n1", 1, "pg_1"));

    assertThat(rest.status(invalidHostCluster).silence())
        .contains("no request can be made to pg_1");
  }

  @Test
  void errorListsEveryNodeWhenNoneResponds() throws InterruptedException {
    patroni.close();

    assertThat(rest.status(cluster).silence()).contains("n1: cannot connect", "n2: cannot connect");
  }

  @Override
  public Optional<PatroniApi> patroni(ClusterId id) {
    return Optional.ofNullable(api);
  }
}
