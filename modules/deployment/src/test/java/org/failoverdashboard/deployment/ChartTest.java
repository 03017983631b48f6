package org.failoverdashboard.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that Helm renders the chart into valid Kubernetes manifests. */
final class ChartTest {
  private static final Path KUBERNETES_DIRECTORY =
      Path.of(System.getProperty("failover.repository", "../.."), "modules/deployment/kubernetes")
          .toAbsolutePath()
          .normalize();
  private static final Helm CHART = new Helm(KUBERNETES_DIRECTORY.resolve("failover-dashboard"));

  private static final String KUBERNETES_VERSION = "1.34";

  /** Everything that a value can switch on. */
  private static final Map<String, String> ALL_VALUES =
      Map.ofEntries(
          Map.entry("settings.FAILOVER_INSTANCE_REGION", "eu-central-1"),
          Map.entry("tlsSecret", "dashboard-tls"),
          Map.entry("nodePasswordsSecret", "node-passwords"),
          Map.entry("caConfigMap", "authorities"),
          Map.entry("scriptsConfigMap", "hooks"),
          Map.entry("image.pullSecrets[0]", "registry"),
          Map.entry("journal.storageClass", "fast"),
          Map.entry("ingress.enabled", "true"),
          Map.entry("ingress.host", "failover.example.com"),
          Map.entry("ingress.className", "nginx"),
          Map.entry("ingress.tlsSecret", "browsers-tls"),
          Map.entry("networkPolicy.from[0].namespaceSelector.matchLabels.team", "operations"),
          Map.entry("networkPolicy.egress[0].ports[0].port", "5432"),
          Map.entry("primaries.keySecret", "viewer"),
          Map.entry("cloudnativepg.namespaces[0]", "databases"),
          Map.entry("cloudnativepg.connectionSecrets.us", "kubernetes-us"),
          Map.entry("serviceMonitor.enabled", "true"),
          Map.entry("serviceMonitor.labels.release", "prometheus"),
          Map.entry("prometheusRule.enabled", "true"),
          Map.entry("nodeSelector.disk", "ssd"),
          Map.entry("tolerations[0].key", "dedicated"));

  @Test
  void helmLintPasses() {
    LintResult lint = CHART.lint().strict().call();

    assertThat(lint.isFailed()).as(String.join("\n", lint.getMessages())).isFalse();
  }

  @Test
  void manifestsMatchKubernetesApiTypes() throws IOException {
    List<JsonNode> defaultManifests = Manifests.parse(renderTemplate(Map.of()));
    List<JsonNode> allManifests = Manifests.parse(renderTemplate(ALL_VALUES));

    assertThat(defaultManifests).hasSize(5).allSatisfy(Manifests::check);
    assertThat(allManifests).hasSize(15).allSatisfy(Manifests::check);
  }

  @Test
  void detectsUnknownApiField() throws IOException {
    List<JsonNode> manifests = Manifests.parse(renderTemplate(ALL_VALUES));

    for (JsonNode manifest : manifests) {
      if (manifest.path("spec") instanceof ObjectNode spec) {
        spec.put("replicaz", 3);
        assertThatThrownBy(() -> Manifests.check(manifest)).hasMessageContaining("replicaz");
      }
    }
  }

  @Test
  void platformCanAssignTheUserAndGroup() throws IOException {
    assertThat(renderTemplate(ALL_VALUES)).contains("runAsUser", "runAsGroup", "fsGroup:");
    assertThat(renderTemplate(Map.of("platformAssignsIds", "true", "primaries.keySecret", "key")))
        .contains("runAsNonRoot: true")
        .doesNotContain("10001");
  }

  @Test
  void scriptsAreMountedAsExecutableFiles() throws IOException {
    JsonNode pod =
        Manifests.find(Manifests.parse(renderTemplate(ALL_VALUES)), "StatefulSet")
            .at("/spec/template/spec");

    assertThat(pod.findValuesAsText("mountPath")).contains("/etc/failover/scripts");
    assertThat(pod.findValue("defaultMode").asInt()).isEqualTo(0555);
  }

  /** An outage of a shared dependency must not make Kubernetes remove or restart all instances. */
  @Test
  void probesDoNotCheckSharedDependencies() throws IOException {
    JsonNode container =
        Manifests.find(Manifests.parse(renderTemplate(Map.of())), "StatefulSet")
            .at("/spec/template/spec/containers/0");

    assertThat(container.at("/readinessProbe/httpGet/path").asText()).isEqualTo("/health/started");
    assertThat(container.at("/livenessProbe/httpGet/path").asText()).isEqualTo("/health/live");
    assertThat(container.at("/startupProbe/httpGet/path").asText()).isEqualTo("/health/live");
  }

  /** Probes and services ask for the ports by name. A file's numbers arrive as floats. */
  @Test
  void usesPortFromValuesFile(@TempDir Path directory) throws IOException {
    Path values =
        Files.writeString(
            directory.resolve("values.yaml"),
            """
            settings:
              FAILOVER_HTTPS_PORT: 8443
              FAILOVER_AGENT_PORT: 8480
              FAILOVER_HISTORY_WAITING_EVENTS: 1000000
            """);
    List<JsonNode> manifests = Manifests.parse(renderTemplate().withValuesFile(values).call());

    assertThat(manifests).allSatisfy(Manifests::check);
    JsonNode container =
        Manifests.find(manifests, "StatefulSet").at("/spec/template/spec/containers/0");
    assertThat(container.path("ports").findValuesAsText("containerPort"))
        .containsExactly("8443", "8480");
    assertThat(container.path("env").findValuesAsText("value")).contains("8443", "8480", "1000000");
    assertThat(manifests.toString()).doesNotContain("9443");
  }

  /** {@code helm upgrade --reuse-values} knows no value that is newer than the release. */
  @Test
  void acceptsValuesOfEarlierChartRelease() throws IOException {
    assertThat(renderTemplate(Map.of("primaries", "null", "cloudnativepg", "null")))
        .isEqualTo(renderTemplate(Map.of()));
  }

  @Test
  void cloudNativePgSpecIsWritableOnlyOnRequest() throws IOException {
    String namespaceKey = "cloudnativepg.namespaces[0]";
    List<JsonNode> defaultManifests =
        Manifests.parse(renderTemplate(Map.of(namespaceKey, "databases")));
    assertThat(Manifests.find(defaultManifests, "Role").at("/rules/0/verbs"))
        .hasToString("[\"get\"]");
    assertThat(Manifests.find(defaultManifests, "RoleBinding").at("/subjects/0/name"))
        .isEqualTo(Manifests.find(defaultManifests, "ServiceAccount").at("/metadata/name"))
        .isEqualTo(
            Manifests.find(defaultManifests, "StatefulSet")
                .at("/spec/template/spec/serviceAccountName"));

    List<JsonNode> writableManifests =
        Manifests.parse(
            renderTemplate(
                Map.of(namespaceKey, "databases", "cloudnativepg.replicaClusters", "true")));
    String manual =
        Files.readString(KUBERNETES_DIRECTORY.resolve("../../../docs/operations/cloudnativepg.md"));
    JsonNode documentedManifest =
        Manifests.parse(manual.split("```yaml", 2)[1].split("```", 2)[0]).getFirst();
    assertThat(Manifests.find(writableManifests, "Role").path("rules"))
        .isEqualTo(documentedManifest.path("rules"));
  }

  /** The Prometheus Operator calls a job like the service, whatever that is called. */
  @Test
  void alertRulesUseJobLabelOfScrapedInstances() throws IOException {
    List<JsonNode> manifests = Manifests.parse(renderTemplate(ALL_VALUES));
    JsonNode job =
        Manifests.find(manifests, "ServiceMonitor").at("/spec/endpoints/0/relabelings/0");

    assertThat(job.path("targetLabel").asText()).isEqualTo("job");
    assertThat(Manifests.find(manifests, "PrometheusRule").toString())
        .contains("up{job=\\\"" + job.path("replacement").asText() + "\\\"}");
  }

  @Test
  void invalidValuesFailWithMessageNamingThem() {
    assertThatThrownBy(() -> CHART.template().withKubeVersion(KUBERNETES_VERSION).call())
        .hasMessageContaining("settings.FAILOVER_DB_HOST");
    assertThatThrownBy(() -> renderTemplate(Map.of("replicaz", "3")))
        .hasMessageContaining("replicaz");
    assertThatThrownBy(() -> renderTemplate(Map.of("settings.DB_PORT", "5433")))
        .hasMessageContaining("DB_PORT");
    assertThatThrownBy(() -> renderTemplate(Map.of("ingress.enabled", "true")))
        .hasMessageContaining("ingress.host");
  }

  @Test
  void agentAddressIsTheServiceUnlessItIsSet() {
    assertThat(renderTemplate(Map.of()))
        .containsSubsequence(
            "name: POD_NAMESPACE", "FAILOVER_AGENT_ADDRESS", "failover.$(POD_NAMESPACE).svc:9480");
    assertThat(renderTemplate(Map.of("settings.FAILOVER_AGENT_ADDRESS", "agent.test")))
        .containsOnlyOnce("FAILOVER_AGENT_ADDRESS")
        .contains("agent.test");
  }

  /** The plain manifests are for users without Helm and must match the chart. */
  @Test
  void plainManifestsMatchChart() throws IOException {
    Path generatedFile = Path.of("target/manifests.yaml").toAbsolutePath();
    Path committedFile = KUBERNETES_DIRECTORY.resolve("manifests.yaml");
    String header = "# Made by Helm from the chart beside this file: change that one.\n";
    Files.createDirectories(generatedFile.getParent());
    Files.writeString(generatedFile, header + renderTemplate(Map.of()));

    assertThat(committedFile)
        .as("the chart changed: cp %s %s", generatedFile, committedFile)
        .exists()
        .hasSameTextualContentAs(generatedFile);
  }

  static List<JsonNode> renderWithAllValues() throws IOException {
    return Manifests.parse(renderTemplate(ALL_VALUES));
  }

  private static String renderTemplate(Map<String, String> values) {
    TemplateCommand template = renderTemplate();
    values.forEach(template::set);
    return template.call();
  }

  private static TemplateCommand renderTemplate() {
    return CHART
        .template()
        .withName("failover")
        .withNamespace("failover")
        .withKubeVersion(KUBERNETES_VERSION)
        .set("settings.FAILOVER_DB_HOST", "control-database");
  }
}
