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
  private static final Path KUBERNETES =
      Path.of(System.getProperty("failover.repository", "../.."), "modules/deployment/kubernetes")
          .toAbsolutePath()
          .normalize();
  private static final Helm CHART = new Helm(KUBERNETES.resolve("failover-dashboard"));

  private static final String KUBERNETES_VERSION = "1.34";

  /** Everything that a value can switch on. */
  private static final Map<String, String> ALL =
      Map.ofEntries(
          Map.entry("settings.FAILOVER_OBSERVER_REGION", "eu-central-1"),
          Map.entry("tlsSecret", "dashboard-tls"),
          Map.entry("nodePasswordsSecret", "node-passwords"),
          Map.entry("caConfigMap", "authorities"),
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
  void helmFindsNothingToComplainOf() {
    LintResult lint = CHART.lint().strict().call();

    assertThat(lint.isFailed()).as(String.join("\n", lint.getMessages())).isFalse();
  }

  @Test
  void everythingIsOfTheTypesOfTheApi() throws IOException {
    List<JsonNode> usual = Manifests.parse(template(Map.of()));
    List<JsonNode> all = Manifests.parse(template(ALL));

    assertThat(usual).hasSize(5).allSatisfy(Manifests::check);
    assertThat(all).hasSize(15).allSatisfy(Manifests::check);
  }

  @Test
  void aFieldThatTheApiDoesNotKnowIsFound() throws IOException {
    List<JsonNode> all = Manifests.parse(template(ALL));

    for (JsonNode manifest : all) {
      if (manifest.path("spec") instanceof ObjectNode spec) {
        spec.put("replicaz", 3);
        assertThatThrownBy(() -> Manifests.check(manifest)).hasMessageContaining("replicaz");
      }
    }
  }

  /** What observers share may be away without Kubernetes taking all of them out, or ending them. */
  @Test
  void noProbeAsksWhatAllObserversShare() throws IOException {
    JsonNode observer =
        Manifests.find(Manifests.parse(template(Map.of())), "StatefulSet")
            .at("/spec/template/spec/containers/0");

    assertThat(observer.at("/readinessProbe/httpGet/path").asText()).isEqualTo("/health/started");
    assertThat(observer.at("/livenessProbe/httpGet/path").asText()).isEqualTo("/health/live");
    assertThat(observer.at("/startupProbe/httpGet/path").asText()).isEqualTo("/health/live");
  }

  /** Probes and services ask for the ports by name. A file's numbers arrive as floats. */
  @Test
  void aPortOfAValuesFileIsWhereTheProgramIsAsked(@TempDir Path directory) throws IOException {
    Path values =
        Files.writeString(
            directory.resolve("values.yaml"),
            """
            settings:
              FAILOVER_HTTPS_PORT: 8443
              FAILOVER_AGENT_PORT: 8480
              FAILOVER_HISTORY_WAITING_EVENTS: 1000000
            """);
    List<JsonNode> all = Manifests.parse(template().withValuesFile(values).call());

    assertThat(all).allSatisfy(Manifests::check);
    JsonNode observer = Manifests.find(all, "StatefulSet").at("/spec/template/spec/containers/0");
    assertThat(observer.path("ports").findValuesAsText("containerPort"))
        .containsExactly("8443", "8480");
    assertThat(observer.path("env").findValuesAsText("value")).contains("8443", "8480", "1000000");
    assertThat(all.toString()).doesNotContain("9443");
  }

  /** {@code helm upgrade --reuse-values} knows no value that is newer than the release. */
  @Test
  void aReleaseOfAnEarlierChartCanBeUpgradedWithItsValues() throws IOException {
    assertThat(template(Map.of("primaries", "null", "cloudnativepg", "null")))
        .isEqualTo(template(Map.of()));
  }

  @Test
  void cloudNativePgSpecIsWritableOnlyOnRequest() throws IOException {
    String namespace = "cloudnativepg.namespaces[0]";
    List<JsonNode> usual = Manifests.parse(template(Map.of(namespace, "databases")));
    assertThat(Manifests.find(usual, "Role").at("/rules/0/verbs")).hasToString("[\"get\"]");
    assertThat(Manifests.find(usual, "RoleBinding").at("/subjects/0/name"))
        .isEqualTo(Manifests.find(usual, "ServiceAccount").at("/metadata/name"))
        .isEqualTo(
            Manifests.find(usual, "StatefulSet").at("/spec/template/spec/serviceAccountName"));

    List<JsonNode> all =
        Manifests.parse(
            template(Map.of(namespace, "databases", "cloudnativepg.replicaClusters", "true")));
    String manual =
        Files.readString(KUBERNETES.resolve("../../../docs/operations/cloudnativepg.md"));
    JsonNode documented =
        Manifests.parse(manual.split("```yaml", 2)[1].split("```", 2)[0]).getFirst();
    assertThat(Manifests.find(all, "Role").path("rules")).isEqualTo(documented.path("rules"));
  }

  /** The Prometheus Operator calls a job like the service, whatever that is called. */
  @Test
  void theRulesAskForTheJobThatTheObserversAre() throws IOException {
    List<JsonNode> all = Manifests.parse(template(ALL));
    JsonNode job = Manifests.find(all, "ServiceMonitor").at("/spec/endpoints/0/relabelings/0");

    assertThat(job.path("targetLabel").asText()).isEqualTo("job");
    assertThat(Manifests.find(all, "PrometheusRule").toString())
        .contains("up{job=\\\"" + job.path("replacement").asText() + "\\\"}");
  }

  @Test
  void wrongValuesEndInASentenceThatNamesThem() {
    assertThatThrownBy(() -> CHART.template().withKubeVersion(KUBERNETES_VERSION).call())
        .hasMessageContaining("settings.FAILOVER_DB_HOST");
    assertThatThrownBy(() -> template(Map.of("replicaz", "3"))).hasMessageContaining("replicaz");
    assertThatThrownBy(() -> template(Map.of("settings.DB_PORT", "5433")))
        .hasMessageContaining("DB_PORT");
    assertThatThrownBy(() -> template(Map.of("ingress.enabled", "true")))
        .hasMessageContaining("ingress.host");
  }

  /** They are for whoever has no Helm, and say the same as the chart. */
  @Test
  void theManifestsAreThoseOfTheChart() throws IOException {
    Path made = Path.of("target/manifests.yaml").toAbsolutePath();
    Path kept = KUBERNETES.resolve("manifests.yaml");
    String head = "# Made by Helm from the chart beside this file: change that one.\n";
    Files.createDirectories(made.getParent());
    Files.writeString(made, head + template(Map.of()));

    assertThat(kept)
        .as("the chart changed: cp %s %s", made, kept)
        .exists()
        .hasSameTextualContentAs(made);
  }

  static List<JsonNode> withEverything() throws IOException {
    return Manifests.parse(template(ALL));
  }

  private static String template(Map<String, String> values) {
    TemplateCommand template = template();
    values.forEach(template::set);
    return template.call();
  }

  private static TemplateCommand template() {
    return CHART
        .template()
        .withName("failover")
        .withNamespace("failover")
        .withKubeVersion(KUBERNETES_VERSION)
        .set("settings.FAILOVER_DB_HOST", "control-database");
  }
}
