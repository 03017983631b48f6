package org.failoverdashboard.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.failoverdashboard.launcher.kubernetes.KubernetesServiceController;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code failover services} against a fake REST API. */
final class PrimaryServicesTest {
  /** A cluster that is added again has a later id. */
  private static final String AGAIN = "0199b000-0000-7000-8000-000000000000";

  private static final String SERVICE = "/api/v1/namespaces/failover/services/postgres-billing";
  private static final String SLICE =
      "/apis/discovery.k8s.io/v1/namespaces/failover/endpointslices/postgres-billing";

  @TempDir private Path account;
  private FakeDashboardApi program;
  private FakeKubernetesApi kubernetes;

  @BeforeEach
  void start() throws IOException {
    Files.writeString(account.resolve("token"), "secret\n");
    Files.writeString(account.resolve("namespace"), "failover");
    kubernetes = new FakeKubernetesApi();
    program = new FakeDashboardApi();
  }

  @AfterEach
  void end() {
    program.close();
    kubernetes.close();
  }

  @Test
  void aServiceLeadsToWhereThePrimaryIs() throws IOException {
    KubernetesServiceController serviceController = services();

    program.publish(7, "billing-fra");
    assertThat(serviceController.reconcile())
        .containsExactly("postgres-billing routes to billing-fra (10.1.0.4, port 5433)");
    assertThat(serviceController.reconcile()).isEmpty();
    assertThat(leadsTo()).isEqualTo("10.1.0.4 5433");

    program.publish(8, "billing-iad");
    serviceController.reconcile();
    assertThat(leadsTo()).isEqualTo("10.2.0.4 5432");
  }

  @Test
  void reportsAnAddressFamilyThatTheServiceLacks() throws IOException {
    KubernetesServiceController serviceController = services();
    program.publish(7, "billing-fra");
    serviceController.reconcile();

    program.publish(8, "billing-six");
    serviceController.reconcile();
    assertThat(serviceController.reconcile())
        .singleElement()
        .asString()
        .startsWith("postgres-billing cannot route to billing-six, which has only an IPv6");
    assertThat(leadsTo()).isEqualTo("2001:db8::4 5432");
  }

  /** There is one beside each observer, and an observer may learn of a failover later. */
  @Test
  void whoeverIsLateDoesNotLeadBack() throws IOException {
    program.publish(8, "billing-iad");
    services().reconcile();

    program.publish(7, "billing-fra");
    assertThat(services().reconcile()).isEmpty();
    assertThat(leadsTo()).isEqualTo("10.2.0.4 5432");
  }

  /** Its primary is published later, and an observer may read the inventory in between. */
  @Test
  void whoeverKnowsOnlyTheTermDoesNotLeadBack() throws IOException {
    program.publish(8, "billing-iad");
    services().reconcile();

    program.tell(FakeDashboardApi.CLUSTER, 8, "billing-fra", "FENCED");
    assertThat(services().reconcile()).isEmpty();
    assertThat(leadsTo()).isEqualTo("10.2.0.4 5432");
  }

  @Test
  void aClusterThatWasAddedAgainIsFollowedFromItsFirstTerm() throws IOException {
    program.publish(8, "billing-fra");
    services().reconcile();

    program.tell(AGAIN, 1, "billing-iad", "PRIMARY");
    services().reconcile();
    program.publish(8, "billing-fra");
    services().reconcile();
    assertThat(leadsTo()).isEqualTo("10.2.0.4 5432");
  }

  @Test
  void whileNoPrimaryIsKnownTheServiceStaysAsItIs() throws IOException {
    KubernetesServiceController serviceController = services();
    program.publish(7, "billing-fra");
    serviceController.reconcile();

    program.losePrimary(8, "billing-fra");
    assertThat(serviceController.reconcile()).isEmpty();
    program.close();
    assertThat(serviceController.reconcile())
        .singleElement()
        .asString()
        .startsWith("Cannot get the current primaries from Failover Dashboard: ")
        .doesNotEndWith("null");
    assertThat(leadsTo()).isEqualTo("10.1.0.4 5433");
  }

  @Test
  void recreatesADeletedServiceWithinAMinute() throws IOException {
    KubernetesServiceController controller = services();
    program.publish(7, "billing-fra");
    controller.reconcile();
    kubernetes.remove(SERVICE);
    for (int round = 0; round < 60; round++) {
      controller.reconcile();
    }
    assertThat(leadsTo()).isEqualTo("10.1.0.4 5433");
  }

  @Test
  void leavesAServiceThatHasASelector() throws IOException {
    program.publish(7, "billing-fra");
    services().reconcile();
    kubernetes.object(SERVICE).withObject("/spec/selector").put("app", "other");
    assertThat(services().reconcile()).singleElement().asString().contains("has a selector");
    assertThat(kubernetes.object(SLICE)).isEmpty();
  }

  @Test
  void usesAnUnlabeledServiceOnlyIfAnEarlierReleaseDid() throws IOException {
    program.publish(7, "billing-fra");
    services().reconcile();
    kubernetes.object(SERVICE).withObject("metadata").remove("labels");
    program.publish(8, "billing-iad");
    services().reconcile();
    assertThat(leadsTo()).isEqualTo("10.2.0.4 5432");

    kubernetes.remove(SLICE);
    assertThat(services().reconcile()).singleElement().asString().contains("was not created by");
    assertThat(kubernetes.object(SLICE)).isEmpty();
  }

  @Test
  void standbyClusterHasNoReadyEndpoint() throws IOException {
    program.publish(7, "billing-fra");
    assertThat(isReadyAfterReconciling()).isTrue();
    program.becomeStandbyCluster(8);
    assertThat(isReadyAfterReconciling()).isFalse();
    program.publish(7, "billing-fra");
    assertThat(isReadyAfterReconciling()).as("after a stale primary").isFalse();
    program.publish(9, "billing-fra");
    assertThat(isReadyAfterReconciling()).isTrue();
    program.becomeStandbyCluster(8);
    assertThat(isReadyAfterReconciling()).as("after a stale withdrawal").isTrue();
  }

  private boolean isReadyAfterReconciling() throws IOException {
    services().reconcile();
    return kubernetes.object(SLICE).at("/endpoints/0/conditions/ready").asBoolean();
  }

  private KubernetesServiceController services() throws IOException {
    return new KubernetesServiceController(
        program.uri(), account.resolve("token"), kubernetes.uri(), account);
  }

  /** As kube-proxy reads it: the Service selects no pods, and its port has the slice's by name. */
  private String leadsTo() {
    JsonNode service = kubernetes.object(SERVICE).path("spec");
    JsonNode slice = kubernetes.object(SLICE);
    assertThat(service.has("selector")).isFalse();
    assertThat(slice.at("/ports/0/name")).isEqualTo(service.at("/ports/0/name"));
    assertThat(slice.at("/metadata/labels/kubernetes.io~1service-name").asText())
        .isEqualTo("postgres-billing");
    return slice.at("/endpoints/0/addresses/0").asText() + " " + slice.at("/ports/0/port").asInt();
  }
}
