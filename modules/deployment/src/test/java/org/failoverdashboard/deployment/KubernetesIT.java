package org.failoverdashboard.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.launcher.kubernetes.KubernetesServiceController;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the commands in {@code docs/getting-started/installation.md} and {@code failover services},
 * with the chart's permissions, against a real Kubernetes API server.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("kubernetes")
final class KubernetesIT {
  private static final Path REPOSITORY = Path.of("..", "..").toAbsolutePath().normalize();
  private static final Pattern CODE_BLOCK_PATTERN = Pattern.compile("(?ms)^ *```\n(.*?)^ *```$");
  private static final List<String> REQUIRED_PROGRAMS =
      List.of("etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "helm", "openssl");

  /** The strictest of the "Pod Security Standards". */
  private static final String RESTRICT_NAMESPACE_COMMAND =
      "kubectl label namespace failover pod-security.kubernetes.io/enforce=restricted";

  private static final String AWAIT_PODS_COMMAND =
      "for n in 0 1 2; do kubectl -n failover wait --for=create --timeout=2m pod/failover-$n; done";

  @TempDir private Path directory;
  private final int port = PortAllocator.shared().next();
  private @Nullable Process controlPlane;

  @BeforeEach
  void startControlPlane() throws IOException {
    for (String program : REQUIRED_PROGRAMS) {
      assertTrue(
          Stream.of(System.getenv("PATH").split(":", -1))
              .anyMatch(pathEntry -> Files.isExecutable(Path.of(pathEntry, program))),
          "No Kubernetes is tried: there is no " + program + " here (docs/development/testing.md)");
    }
    Process process =
        new ProcessBuilder(
                "bash",
                Path.of("src/test/bash/control-plane.sh").toAbsolutePath().toString(),
                Integer.toString(PortAllocator.shared().next()),
                Integer.toString(PortAllocator.shared().next()),
                Integer.toString(port))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    controlPlane = process;
    assertThat(process.inputReader().lines().anyMatch("ready"::equals)).as("it is up").isTrue();
  }

  @AfterEach
  void stopControlPlane() throws InterruptedException {
    if (controlPlane != null) {
      controlPlane.destroy();
      controlPlane.waitFor();
    }
  }

  @Test
  void chartInstallsAndServicesFollowPrimary() throws IOException {
    List<String> documentedCommands = readDocumentedCommands();
    assertThat(documentedCommands).hasSize(3);
    run(documentedCommands.get(0));
    run(RESTRICT_NAMESPACE_COMMAND);
    assertThat(run(documentedCommands.get(1))).doesNotContainIgnoringCase("warning");
    run(AWAIT_PODS_COMMAND);
    assertThat(run(documentedCommands.get(2))).doesNotContainIgnoringCase("warning");
    // As an update replaces it: the next one has the container of the Services beside it.
    run("kubectl -n failover delete pod failover-2");
    run(AWAIT_PODS_COMMAND);
    assertThat(run("kubectl -n failover get pod failover-2 -o jsonpath={..containers[*].name}"))
        .isEqualTo("observer primaries");

    try (FakeDashboardApi dashboard = new FakeDashboardApi()) {
      KubernetesServiceController serviceController = createServiceController(dashboard);
      assertThat(publishAndReadEndpoint(dashboard, serviceController, 1, "billing-fra"))
          .isEqualTo("10.1.0.4 5433");
      assertThat(publishAndReadEndpoint(dashboard, serviceController, 2, "billing-iad"))
          .isEqualTo("10.2.0.4 5432");
      assertThat(
              publishAndReadEndpoint(
                  dashboard, createServiceController(dashboard), 1, "billing-fra"))
          .isEqualTo("10.2.0.4 5432");

      run("kubectl -n failover delete service postgres-billing");
      assertThat(
              publishAndReadEndpoint(
                  dashboard, createServiceController(dashboard), 2, "billing-iad"))
          .isEqualTo("10.2.0.4 5432");

      dashboard.becomeStandbyCluster(3);
      assertThat(serviceController.reconcile())
          .singleElement()
          .asString()
          .contains("no ready endpoint");

      dashboard.publish(4, "billing-six");
      assertThat(serviceController.reconcile()).isEmpty();
      assertThat(serviceController.reconcile())
          .singleElement()
          .asString()
          .contains("only an IPv6 address");

      run("kubectl -n failover set selector service postgres-billing app=other");
      assertThat(createServiceController(dashboard).reconcile())
          .singleElement()
          .asString()
          .contains("has a selector");
    }
  }

  @Test
  void plainManifestsCreateThreePods() throws IOException {
    run(readDocumentedCommands().getFirst());
    run(RESTRICT_NAMESPACE_COMMAND);

    assertThat(run("kubectl -n failover apply -f modules/deployment/kubernetes/manifests.yaml"))
        .doesNotContainIgnoringCase("warning");

    run(AWAIT_PODS_COMMAND);
  }

  private static List<String> readDocumentedCommands() throws IOException {
    return CODE_BLOCK_PATTERN
        .matcher(
            Files.readString(REPOSITORY.resolve("docs/getting-started/installation.md"))
                .split("\n## Kubernetes\n", 2)[1])
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  /** With what a kubelet would mount. */
  private KubernetesServiceController createServiceController(FakeDashboardApi dashboard)
      throws IOException {
    Path serviceAccountDirectory = Files.createTempDirectory(directory, "account");
    Files.writeString(
        serviceAccountDirectory.resolve("token"),
        run("kubectl -n failover create token failover-primaries"));
    Files.writeString(serviceAccountDirectory.resolve("namespace"), "failover");
    Files.copy(
        directory.resolve("certificates/apiserver.crt"), serviceAccountDirectory.resolve("ca.crt"));
    return new KubernetesServiceController(
        dashboard.uri(),
        Files.writeString(serviceAccountDirectory.resolve("key"), "any"),
        URI.create("https://127.0.0.1:" + port),
        serviceAccountDirectory);
  }

  private String publishAndReadEndpoint(
      FakeDashboardApi dashboard,
      KubernetesServiceController serviceController,
      long term,
      String primary)
      throws IOException {
    dashboard.publish(term, primary);
    assertThat(serviceController.reconcile())
        .allMatch(message -> message.startsWith("postgres-billing routes to " + primary));
    run("kubectl -n failover get service postgres-billing");
    return run(
        "kubectl -n failover get endpointslice postgres-billing"
            + " -o jsonpath='{.endpoints[0].addresses[0]} {.ports[0].port}'");
  }

  private String run(String commands) throws IOException {
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-euc", commands)
            .directory(REPOSITORY.toFile())
            .redirectErrorStream(true);
    shell.environment().put("HOME", directory.toString());
    shell.environment().put("KUBECONFIG", directory.resolve("kubeconfig").toString());
    Process process = shell.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(process.onExit().join().exitValue()).as("%s: %s", commands, output).isZero();
    return output;
  }
}
