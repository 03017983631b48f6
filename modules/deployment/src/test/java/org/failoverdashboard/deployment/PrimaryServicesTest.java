package org.failoverdashboard.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.failoverdashboard.launcher.kubernetes.Services;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code failover services} against a fake REST API. */
final class PrimaryServicesTest {
  /** A cluster that is added again has a later id. */
  private static final String AGAIN = "0199b000-0000-7000-8000-000000000000";

  @TempDir private Path account;
  private ProgramStandIn program;
  private KubernetesStandIn kubernetes;

  @BeforeEach
  void start() throws IOException {
    Files.writeString(account.resolve("token"), "secret\n");
    Files.writeString(account.resolve("namespace"), "failover");
    kubernetes = new KubernetesStandIn();
    program = new ProgramStandIn();
  }

  @AfterEach
  void end() {
    program.close();
    kubernetes.close();
  }

  @Test
  void aServiceLeadsToWhereThePrimaryIs() throws IOException {
    Services services = services();

    program.publish(7, "billing-fra");
    assertThat(services.follow())
        .containsExactly("postgres-billing routes to billing-fra (10.1.0.4, port 5433)");
    assertThat(services.follow()).isEmpty();
    assertThat(leadsTo()).isEqualTo("10.1.0.4 5433");

    program.publish(8, "billing-iad");
    services.follow();
    assertThat(leadsTo()).isEqualTo("10.2.0.4 5432");
  }

  @Test
  void aPrimaryMayHaveAnAddressOfTheOtherKind() throws IOException {
    Services services = services();
    program.publish(7, "billing-fra");
    services.follow();

    program.publish(8, "billing-six");
    services.follow();
    services.follow();
    assertThat(leadsTo()).isEqualTo("2001:db8::4 5432");
  }

  /** There is one beside each observer, and an observer may learn of a failover later. */
  @Test
  void whoeverIsLateDoesNotLeadBack() throws IOException {
    program.publish(8, "billing-iad");
    services().follow();

    program.publish(7, "billing-fra");
    assertThat(services().follow()).isEmpty();
    assertThat(leadsTo()).isEqualTo("10.2.0.4 5432");
  }

  /** Its primary is published later, and an observer may read the inventory in between. */
  @Test
  void whoeverKnowsOnlyTheTermDoesNotLeadBack() throws IOException {
    program.publish(8, "billing-iad");
    services().follow();

    program.tell(ProgramStandIn.CLUSTER, 8, "billing-fra", "FENCED");
    assertThat(services().follow()).isEmpty();
    assertThat(leadsTo()).isEqualTo("10.2.0.4 5432");
  }

  @Test
  void aClusterThatWasAddedAgainIsFollowedFromItsFirstTerm() throws IOException {
    program.publish(8, "billing-fra");
    services().follow();

    program.tell(AGAIN, 1, "billing-iad", "PRIMARY");
    services().follow();
    program.publish(8, "billing-fra");
    services().follow();
    assertThat(leadsTo()).isEqualTo("10.2.0.4 5432");
  }

  @Test
  void whileNoPrimaryIsKnownTheServiceStaysAsItIs() throws IOException {
    Services services = services();
    program.publish(7, "billing-fra");
    services.follow();

    program.losePrimary(8, "billing-fra");
    assertThat(services.follow()).isEmpty();
    program.close();
    assertThat(services.follow())
        .singleElement()
        .asString()
        .startsWith("Cannot get the current primaries from Failover Dashboard: ")
        .doesNotEndWith("null");
    assertThat(leadsTo()).isEqualTo("10.1.0.4 5433");
  }

  private Services services() throws IOException {
    return new Services(program.uri(), account.resolve("token"), kubernetes.uri(), account);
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
