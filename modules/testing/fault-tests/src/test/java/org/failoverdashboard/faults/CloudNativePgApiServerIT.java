package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.ReplicaTopology;
import org.failoverdashboard.core.supervise.operations.ManagerClient.ManagerResponse;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.fixtures.deployment.Commands;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends the requests to a real Kubernetes API server, with the CRD and the chart's Role. */
@Timeout(600)
@Tag("kubernetes")
@Tag("fault")
final class CloudNativePgApiServerIT {
  private static final Path DEPLOYMENT_DIRECTORY = Path.of("../../deployment").toAbsolutePath();

  @TempDir private Path directory;

  @Test
  void apiServerAcceptsPatchRequestsAndFailuresAreReported()
      throws IOException, InterruptedException {
    assertTrue(
        run("type -P etcd kube-apiserver kubectl helm | wc -l").equals("4"),
        "Kubernetes is not installed (docs/development/testing.md)");
    String port = allocatePort();
    Process controlPlane =
        new ProcessBuilder(
                "bash",
                DEPLOYMENT_DIRECTORY + "/src/test/bash/control-plane.sh",
                allocatePort(),
                allocatePort(),
                port)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    try {
      assertThat(controlPlane.inputReader().lines().anyMatch("ready"::equals)).isTrue();
      install(port);
      CloudNativePgFixture east = new CloudNativePgFixture(directory);
      assertThat(east.status().silence()).contains("403", "clusters/status");

      grantPermissions(false, "--subresource status");
      ReplicaTopology staleTopology = east.topology();
      assertThat(staleTopology.blocker()).contains("403", "cannot patch");
      assertThat(east.topology().version()).as("after dry runs").isEqualTo(staleTopology.version());
      assertThat(east.switchOver(east.status()).words()).endsWith("was requested");
      assertThat(readJsonPath(".status.targetPrimary")).isEqualTo("east-2");

      grantPermissions(true, "");
      assertThat(east.patch(staleTopology.demotion("west")).words()).contains("409");
      assertThat(
              east.patch(
                      east.topology()
                          .promotion(new ReplicaTopology.DemotionToken("e30=", "1", 1, Lsn.ZERO)))
                  .done())
          .isTrue();
      assertThat(readJsonPath(".spec.replica.promotionToken")).isEqualTo("e30=");
      assertThat(east.patch(east.topology().demotion("west")).done()).isTrue();
      assertThat(readJsonPath(".spec.replica"))
          .isEqualTo("{\"primary\":\"west\",\"source\":\"west\"}");
      assertThat(east.patch(Map.of("spec", Map.of("replica", Map.of("token", "x")))).words())
          .contains("422");

      Map<String, @Nullable Object> rollbackPatch = east.topology().promotion(null);
      for (ProcessHandle server : controlPlane.children().toList()) {
        run("kill -STOP " + server.pid());
      }
      assertThat(east.patch(rollbackPatch))
          .isEqualTo(
              new ManagerResponse(false, true, "the Kubernetes API did not respond within 5 s"));
    } finally {
      controlPlane.destroy();
      controlPlane.waitFor();
    }
  }

  private void install(String port) throws IOException {
    ObjectNode resource = StandInKubernetes.resource("east");
    resource.withObject("metadata").remove("resourceVersion");
    Files.writeString(directory.resolve("east.json"), resource.toString());
    Files.writeString(directory.resolve("crd.json"), ClusterSchema.CRD.toString());
    run(
        """
        kubectl create -f crd.json
        kubectl create namespace databases
        kubectl create serviceaccount failover-primaries
        kubectl wait --for condition=established --timeout 2m -f crd.json
        kubectl -n databases create -f east.json
        kubectl -n databases patch -f east.json --subresource status --type merge --patch-file east.json
        mkdir local
        kubectl create token failover-primaries >local/token
        cp certificates/apiserver.crt local/ca.crt
        echo https://127.0.0.1:%s >local/server
        """
            .formatted(port));
  }

  private void grantPermissions(boolean replicaClusters, String subresource) throws IOException {
    run(
        """
        helm template failover '%s/kubernetes/failover-dashboard' -n default --kube-version 1.34 \
          --set settings.FAILOVER_DB_HOST=control --set 'cloudnativepg.namespaces={databases}' \
          --set cloudnativepg.replicaClusters=%s | kubectl apply -f -
        until kubectl -n databases auth can-i patch clusters.postgresql.cnpg.io %s \
          --as system:serviceaccount:default:failover-primaries; do sleep 0.2; done
        """
            .formatted(DEPLOYMENT_DIRECTORY, replicaClusters, subresource));
  }

  private String readJsonPath(String path) throws IOException {
    return run("kubectl -n databases get -f east.json -o jsonpath='{" + path + "}'");
  }

  private static String allocatePort() {
    return Integer.toString(PortAllocator.shared().next());
  }

  private String run(String commands) throws IOException {
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-euc", commands).directory(directory.toFile());
    shell.environment().keySet().retainAll(Set.of("PATH"));
    shell.environment().put("HOME", directory.toString());
    shell.environment().put("KUBECONFIG", directory.resolve("kubeconfig").toString());
    return Commands.output(shell).strip();
  }
}
