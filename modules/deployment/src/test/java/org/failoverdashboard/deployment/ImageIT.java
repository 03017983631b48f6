package org.failoverdashboard.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the image with the restrictions and probes of the chart's pod, but without a kubelet. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("containers")
@Tag("fault")
final class ImageIT {
  /** As OpenShift assigns it. The image has no such user. */
  private static final String USER = "54321:0";

  @TempDir private Path journal;

  @Test
  void runsUnderTheChartsRestrictionsAsAnArbitraryUser() throws IOException {
    JsonNode container =
        Manifests.find(
                Manifests.parse(Files.readString(Path.of("kubernetes/manifests.yaml"))),
                "StatefulSet")
            .at("/spec/template/spec/containers/0");
    try (ContainerEngine engine = new ContainerEngine()) {
      engine.compose("up --wait control redis");
      engine.run("chmod", "2770", journal.toString()); // as fsGroup does
      engine.run(podCommand(container));
      awaitProbes(engine, container);

      assertThat(engine.attempt("podman", "exec", "pod", "touch", "/x").output())
          .contains("Read-only file system");
      assertThat(engine.run("podman exec pod ssh -G -l postgres example".split(" ")))
          .contains("user postgres");
      engine.run("podman exec pod failover status --check".split(" "));
      engine.run("podman exec pod curl -fsS http://127.0.0.1:9080/health/live".split(" "));
      engine.run("podman exec pod test -s /etc/ssl/certs/ca-certificates.crt".split(" "));
      engine.run("podman", "healthcheck", "run", "pod");

      // A killed instance leaves its lock files in the volume.
      engine.run("podman", "kill", "pod");
      engine.await(_ -> true, "podman", "start", "pod");
      awaitProbes(engine, container);
      engine.run("podman", "stop", "--time", "60", "pod");
      assertThat(engine.run("podman", "logs", "pod"))
          .as("Liberty's message for an orderly stop")
          .contains("CWWKE0036I");
    }
  }

  private String[] podCommand(JsonNode container) throws IOException {
    JsonNode security = container.path("securityContext");
    List<String> command =
        new ArrayList<>(
            List.of(
                "podman",
                "run",
                "--detach",
                "--name=pod",
                "--network=failover_default",
                "--publish=127.0.0.1:9443:9443",
                "--user=" + USER,
                "--passwd=false",
                "--read-only=" + security.path("readOnlyRootFilesystem").asText(),
                "--read-only-tmpfs=false",
                "--cap-drop=" + security.at("/capabilities/drop/0").asText(),
                "--security-opt=no-new-privileges",
                "--memory=" + container.at("/resources/limits/memory").asText().replace("Gi", "g"),
                "--tmpfs=/tmp:noexec,size=1g,mode=1777",
                "--volume=" + journal + ":/data"));
    ContainerEngine.services()
        .at("/dashboard/environment")
        .properties()
        .forEach(entry -> command.add("--env=" + entry.getKey() + "=" + entry.getValue().asText()));
    command.add(container.path("image").asText());
    return command.toArray(String[]::new);
  }

  private static void awaitProbes(ContainerEngine engine, JsonNode container) throws IOException {
    for (String probe : List.of("startupProbe", "readinessProbe", "livenessProbe")) {
      String path = container.path(probe).at("/httpGet/path").asText();
      engine.await(_ -> true, "curl", "-fsSk", "-m", "5", "https://127.0.0.1:9443" + path);
    }
  }
}
