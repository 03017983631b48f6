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
  private static final String READDED_CLUSTER_ID = "0199b000-0000-7000-8000-000000000000";

  private static final String SERVICE_PATH =
      "/api/v1/namespaces/failover/services/postgres-billing";
  private static final String SLICE_PATH =
      "/apis/discovery.k8s.io/v1/namespaces/failover/endpointslices/postgres-billing";

  @TempDir private Path serviceAccountDirectory;
  private FakeDashboardApi dashboard;
  private FakeKubernetesApi kubernetes;

  @BeforeEach
  void start() throws IOException {
    Files.writeString(serviceAccountDirectory.resolve("token"), "secret\n");
    Files.writeString(serviceAccountDirectory.resolve("namespace"), "failover");
    kubernetes = new FakeKubernetesApi();
    dashboard = new FakeDashboardApi();
  }

  @AfterEach
  void stop() {
    dashboard.close();
    kubernetes.close();
  }

  @Test
  void serviceRoutesToPrimary() throws IOException {
    KubernetesServiceController serviceController = createServiceController();

    dashboard.publish(7, "billing-fra");
    assertThat(serviceController.reconcile())
        .containsExactly("postgres-billing routes to billing-fra (10.1.0.4, port 5433)");
    assertThat(serviceController.reconcile()).isEmpty();
    assertThat(routedEndpoint()).isEqualTo("10.1.0.4 5433");

    dashboard.publish(8, "billing-iad");
    serviceController.reconcile();
    assertThat(routedEndpoint()).isEqualTo("10.2.0.4 5432");
  }

  @Test
  void reportsAnAddressFamilyThatTheServiceLacks() throws IOException {
    KubernetesServiceController serviceController = createServiceController();
    dashboard.publish(7, "billing-fra");
    serviceController.reconcile();

    dashboard.publish(8, "billing-six");
    serviceController.reconcile();
    assertThat(serviceController.reconcile())
        .singleElement()
        .asString()
        .startsWith("postgres-billing cannot route to billing-six, which has only an IPv6");
    assertThat(routedEndpoint()).isEqualTo("2001:db8::4 5432");
  }

  /** A controller runs beside each instance, and one instance may learn of a failover late. */
  @Test
  void staleInstanceDoesNotRouteServiceToFormerPrimary() throws IOException {
    dashboard.publish(8, "billing-iad");
    createServiceController().reconcile();

    dashboard.publish(7, "billing-fra");
    assertThat(createServiceController().reconcile()).isEmpty();
    assertThat(routedEndpoint()).isEqualTo("10.2.0.4 5432");
  }

  /**
   * The new primary is published after the term changes. An instance may read the inventory in
   * between.
   */
  @Test
  void doesNotRouteBackToFencedPrimaryInSameTerm() throws IOException {
    dashboard.publish(8, "billing-iad");
    createServiceController().reconcile();

    dashboard.setStatus(FakeDashboardApi.CLUSTER, 8, "billing-fra", "FENCED");
    assertThat(createServiceController().reconcile()).isEmpty();
    assertThat(routedEndpoint()).isEqualTo("10.2.0.4 5432");
  }

  @Test
  void serviceFollowsReaddedClusterFromFirstTerm() throws IOException {
    dashboard.publish(8, "billing-fra");
    createServiceController().reconcile();

    dashboard.setStatus(READDED_CLUSTER_ID, 1, "billing-iad", "PRIMARY");
    createServiceController().reconcile();
    dashboard.publish(8, "billing-fra");
    createServiceController().reconcile();
    assertThat(routedEndpoint()).isEqualTo("10.2.0.4 5432");
  }

  @Test
  void keepsServiceWhilePrimaryIsUnknown() throws IOException {
    KubernetesServiceController serviceController = createServiceController();
    dashboard.publish(7, "billing-fra");
    serviceController.reconcile();

    dashboard.losePrimary(8, "billing-fra");
    assertThat(serviceController.reconcile()).isEmpty();
    dashboard.close();
    assertThat(serviceController.reconcile())
        .singleElement()
        .asString()
        .startsWith("Cannot get the current primaries from Failover Dashboard: ")
        .doesNotEndWith("null");
    assertThat(routedEndpoint()).isEqualTo("10.1.0.4 5433");
  }

  @Test
  void recreatesADeletedServiceWithinAMinute() throws IOException {
    KubernetesServiceController controller = createServiceController();
    dashboard.publish(7, "billing-fra");
    controller.reconcile();
    kubernetes.remove(SERVICE_PATH);
    for (int round = 0; round < 60; round++) {
      controller.reconcile();
    }
    assertThat(routedEndpoint()).isEqualTo("10.1.0.4 5433");
  }

  @Test
  void doesNotManageServiceThatHasSelector() throws IOException {
    dashboard.publish(7, "billing-fra");
    createServiceController().reconcile();
    kubernetes.object(SERVICE_PATH).withObject("/spec/selector").put("app", "other");
    assertThat(createServiceController().reconcile())
        .singleElement()
        .asString()
        .contains("has a selector");
    assertThat(kubernetes.object(SLICE_PATH)).isEmpty();
  }

  @Test
  void managesUnlabeledServiceOnlyIfEarlierReleaseManagedIt() throws IOException {
    dashboard.publish(7, "billing-fra");
    createServiceController().reconcile();
    kubernetes.object(SERVICE_PATH).withObject("metadata").remove("labels");
    dashboard.publish(8, "billing-iad");
    createServiceController().reconcile();
    assertThat(routedEndpoint()).isEqualTo("10.2.0.4 5432");

    kubernetes.remove(SLICE_PATH);
    assertThat(createServiceController().reconcile())
        .singleElement()
        .asString()
        .contains("was not created by");
    assertThat(kubernetes.object(SLICE_PATH)).isEmpty();
  }

  @Test
  void standbyClusterHasNoReadyEndpoint() throws IOException {
    dashboard.publish(7, "billing-fra");
    assertThat(isReadyAfterReconciling()).isTrue();
    dashboard.becomeStandbyCluster(8);
    assertThat(isReadyAfterReconciling()).isFalse();
    dashboard.publish(7, "billing-fra");
    assertThat(isReadyAfterReconciling()).as("after a stale primary").isFalse();
    dashboard.publish(9, "billing-fra");
    assertThat(isReadyAfterReconciling()).isTrue();
    dashboard.becomeStandbyCluster(8);
    assertThat(isReadyAfterReconciling()).as("after a stale withdrawal").isTrue();
  }

  private boolean isReadyAfterReconciling() throws IOException {
    createServiceController().reconcile();
    return kubernetes.object(SLICE_PATH).at("/endpoints/0/conditions/ready").asBoolean();
  }

  private KubernetesServiceController createServiceController() throws IOException {
    return new KubernetesServiceController(
        dashboard.uri(),
        serviceAccountDirectory.resolve("token"),
        kubernetes.uri(),
        serviceAccountDirectory);
  }

  /** As kube-proxy reads it: the Service selects no pods, and its port has the slice's by name. */
  private String routedEndpoint() {
    JsonNode service = kubernetes.object(SERVICE_PATH).path("spec");
    JsonNode slice = kubernetes.object(SLICE_PATH);
    assertThat(service.has("selector")).isFalse();
    assertThat(slice.at("/ports/0/name")).isEqualTo(service.at("/ports/0/name"));
    assertThat(slice.at("/metadata/labels/kubernetes.io~1service-name").asText())
        .isEqualTo("postgres-billing");
    return slice.at("/endpoints/0/addresses/0").asText() + " " + slice.at("/ports/0/port").asInt();
  }
}
