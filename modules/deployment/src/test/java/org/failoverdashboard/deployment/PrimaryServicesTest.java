package org.failoverdashboard.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.failoverdashboard.launcher.kubernetes.Services;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code failover services}, beside something that answers as the program's REST does. */
final class PrimaryServicesTest {
  private static final String INVENTORY =
      """
      {"clusters":[{"name":"billing","nodes":[
        {"name":"billing-fra","host":"10.1.0.4","port":5433},
        {"name":"billing-iad","host":"10.2.0.4","port":5432},
        {"name":"billing-six","host":"2001:db8::4","port":5432}]}]}
      """;
  private static final String STATUS =
      """
      {"clusters":[{"id":"%s","name":"billing","term":%d,"primary":%s,"nodes":[
        {"name":%s,"state":"%s","simulated":null}]},{"name":"new","term":0,"primary":null,"nodes":[]}]}
      """;

  /** Ids of clusters: one that is added again has a later one. */
  private static final String FIRST = "0199a000-0000-7000-8000-000000000000";

  private static final String AGAIN = "0199b000-0000-7000-8000-000000000000";

  @TempDir private Path account;
  private HttpServer program;
  private KubernetesStandIn kubernetes;
  private String status = "";

  @BeforeEach
  void start() throws IOException {
    Files.writeString(account.resolve("token"), "secret\n");
    Files.writeString(account.resolve("namespace"), "failover");
    kubernetes = new KubernetesStandIn();
    program = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    answer("/api/v1/inventory");
    answer("/api/v1/status");
    program.start();
  }

  private void answer(String path) {
    program.createContext(
        path,
        exchange -> {
          byte[] body = (path.endsWith("status") ? status : INVENTORY).getBytes(UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
  }

  @AfterEach
  void end() {
    program.stop(0);
    kubernetes.close();
  }

  @Test
  void aServiceLeadsToWhereThePrimaryIs() throws IOException {
    Services services = services();

    publish(7, "billing-fra");
    assertThat(services.follow())
        .containsExactly("postgres-billing leads to billing-fra (10.1.0.4, port 5433)");
    assertThat(services.follow()).isEmpty();
    assertThat(leadsTo()).isEqualTo("10.1.0.4 5433");

    publish(8, "billing-iad");
    services.follow();
    assertThat(leadsTo()).isEqualTo("10.2.0.4 5432");
  }

  @Test
  void aPrimaryMayHaveAnAddressOfTheOtherKind() throws IOException {
    Services services = services();
    publish(7, "billing-fra");
    services.follow();

    publish(8, "billing-six");
    services.follow();
    services.follow();
    assertThat(leadsTo()).isEqualTo("2001:db8::4 5432");
  }

  /** There is one beside each observer, and an observer may learn of a failover later. */
  @Test
  void whoeverIsLateDoesNotLeadBack() throws IOException {
    publish(8, "billing-iad");
    services().follow();

    publish(7, "billing-fra");
    assertThat(services().follow()).isEmpty();
    assertThat(leadsTo()).isEqualTo("10.2.0.4 5432");
  }

  /** Its primary is published later, and an observer may read the inventory in between. */
  @Test
  void whoeverKnowsOnlyTheTermDoesNotLeadBack() throws IOException {
    publish(8, "billing-iad");
    services().follow();

    tell(FIRST, 8, "billing-fra", "FENCED");
    assertThat(services().follow()).isEmpty();
    assertThat(leadsTo()).isEqualTo("10.2.0.4 5432");
  }

  @Test
  void aClusterThatWasAddedAgainIsFollowedFromItsFirstTerm() throws IOException {
    publish(8, "billing-fra");
    services().follow();

    tell(AGAIN, 1, "billing-iad", "PRIMARY");
    services().follow();
    publish(8, "billing-fra");
    services().follow();
    assertThat(leadsTo()).isEqualTo("10.2.0.4 5432");
  }

  @Test
  void whileNoPrimaryIsKnownTheServiceStaysAsItIs() throws IOException {
    Services services = services();
    publish(7, "billing-fra");
    services.follow();

    status = STATUS.formatted(FIRST, 8, "null", "\"billing-fra\"", "DOWN");
    assertThat(services.follow()).isEmpty();
    program.stop(0);
    assertThat(services.follow())
        .singleElement()
        .asString()
        .startsWith("The program does not say where the primaries are: ");
    assertThat(leadsTo()).isEqualTo("10.1.0.4 5433");
  }

  private void publish(long term, String node) {
    tell(FIRST, term, node, "PRIMARY");
  }

  private void tell(String cluster, long term, String node, String state) {
    String name = '"' + node + '"';
    status = STATUS.formatted(cluster, term, name, name, state);
  }

  private Services services() throws IOException {
    return new Services(
        URI.create("http://127.0.0.1:" + program.getAddress().getPort()),
        account.resolve("token"),
        kubernetes.uri(),
        account);
  }

  /** As kube-proxy reads it: the Service selects no pods, and its port has the slice's by name. */
  private String leadsTo() {
    JsonNode service =
        kubernetes.object("/api/v1/namespaces/failover/services/postgres-billing").path("spec");
    JsonNode slice =
        kubernetes.object(
            "/apis/discovery.k8s.io/v1/namespaces/failover/endpointslices/postgres-billing");
    assertThat(service.has("selector")).isFalse();
    assertThat(slice.at("/ports/0/name")).isEqualTo(service.at("/ports/0/name"));
    assertThat(slice.at("/metadata/labels/kubernetes.io~1service-name").asText())
        .isEqualTo("postgres-billing");
    return slice.at("/endpoints/0/addresses/0").asText() + " " + slice.at("/ports/0/port").asInt();
  }
}
