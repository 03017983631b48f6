package org.failoverdashboard.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.marcnuri.helm.Helm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the two charts of the three-region deployment are valid and fit together. */
final class ThreeRegionsChartTest {
  private static final Path DEPLOYMENT =
      Path.of(System.getProperty("failover.repository", "../.."), "modules/deployment")
          .toAbsolutePath()
          .normalize();

  @Test
  void instancesCanReachEveryControlPlaneMember() throws IOException {
    List<JsonNode> controlManifests =
        Manifests.parse(
            new Helm(DEPLOYMENT.resolve("three-regions/chart"))
                .template()
                .withName("control")
                .call());
    List<JsonNode> instance =
        Manifests.parse(
            new Helm(DEPLOYMENT.resolve("kubernetes/failover-dashboard"))
                .template()
                .withName("failover-eu")
                .withKubeVersion("1.34")
                .withValuesFile(DEPLOYMENT.resolve("three-regions/instance-values.yaml"))
                .call());

    assertThat(controlManifests).hasSize(4).allSatisfy(Manifests::check);
    assertThat(environmentValue(instance, "FAILOVER_DB_HOST"))
        .isEqualTo(environmentValue(controlManifests, "HOSTS"));
    assertThat(
            Manifests.find(controlManifests, "NetworkPolicy")
                .at("/spec/ingress/1/from/0/podSelector/matchLabels")
                .properties())
        .isNotEmpty()
        .isSubsetOf(
            Manifests.find(instance, "StatefulSet")
                .at("/spec/template/metadata/labels")
                .properties());
  }

  private static String environmentValue(List<JsonNode> manifests, String name) {
    return Manifests.find(manifests, "StatefulSet")
        .at("/spec/template/spec/containers/0/env")
        .valueStream()
        .filter(variable -> variable.path("name").asText().equals(name))
        .findFirst()
        .orElseThrow()
        .path("value")
        .asText();
  }
}
