package org.failoverdashboard.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the deployment files against the Restricted Pod Security Standard and the {@code trivy
 * config} rules above low severity, with all chart features enabled.
 */
final class MisconfigurationTest {
  private static final Path CONTAINERS =
      Path.of(System.getProperty("failover.repository", "../.."), "modules/deployment/containers");

  private static final Pattern SECRET_NAME_PATTERN =
      Pattern.compile("\\w*(PASSWORD|TOKEN|SECRET|KEY)");

  private enum Part {
    POD,
    CONTAINER,
    ROLE,
    COMPOSE,
    IMAGE
  }

  /**
   * @param broken an example that does not keep it
   */
  private record Rule(Part part, String name, Predicate<JsonNode> isKept, String broken) {
    @Override
    public String toString() {
      return part + ": " + name;
    }
  }

  static Stream<Rule> rules() {
    return Stream.of(
        new Rule(
            Part.POD,
            "has nothing of its host",
            pod -> !pod.toString().matches(".*\"host(Path|Network|PID|IPC|Port)\".*"),
            "volumes: [{hostPath: {path: /}}]"),
        new Rule(
            Part.POD,
            "gives no container a key of the API unasked",
            pod ->
                !pod.path("automountServiceAccountToken").asBoolean(true)
                    && !pod.at("/containers/0/volumeMounts").toString().contains("serviceaccount"),
            "containers: []"),
        new Rule(
            Part.CONTAINER,
            "is not root",
            spec ->
                spec.at("/securityContext/runAsNonRoot").asBoolean()
                    && spec.at("/securityContext/runAsUser").asInt() > 10_000
                    && spec.at("/securityContext/runAsGroup").asInt() > 10_000,
            "securityContext: {runAsNonRoot: true, runAsUser: 0, runAsGroup: 10001}"),
        new Rule(
            Part.CONTAINER,
            "allows no privilege escalation",
            spec ->
                !spec.at("/securityContext/allowPrivilegeEscalation").asBoolean(true)
                    && !spec.at("/securityContext").has("privileged"),
            "securityContext: {privileged: true, allowPrivilegeEscalation: false}"),
        new Rule(
            Part.CONTAINER,
            "has no capability",
            spec ->
                spec.at("/securityContext/capabilities").toString().equals("{\"drop\":[\"ALL\"]}"),
            "securityContext: {capabilities: {drop: [ALL], add: [SYS_ADMIN]}}"),
        new Rule(
            Part.CONTAINER,
            "makes the usual system calls alone",
            spec ->
                spec.at("/securityContext/seccompProfile/type").asText().equals("RuntimeDefault"),
            "securityContext: {seccompProfile: {type: Unconfined}}"),
        new Rule(
            Part.CONTAINER,
            "writes to volumes alone",
            spec -> spec.at("/securityContext/readOnlyRootFilesystem").asBoolean(),
            "securityContext: {}"),
        new Rule(
            Part.CONTAINER,
            "says what it takes of its host",
            spec ->
                spec.at("/resources/limits").has("memory")
                    && spec.at("/resources/requests").has("memory")
                    && spec.at("/resources/requests").has("cpu"),
            "resources: {requests: {cpu: 1, memory: 1Gi}}"),
        new Rule(
            Part.CONTAINER,
            "is of one version",
            spec -> hasVersion(spec.path("image").asText()),
            "image: failover-dashboard:latest"),
        new Rule(
            Part.CONTAINER,
            "shows no password",
            spec ->
                elements(spec.path("env"))
                    .noneMatch(variable ->
                        variable.has("value")
                            && SECRET_NAME_PATTERN
                                .matcher(variable.path("name").asText())
                                .matches()),
            "env: [{name: FAILOVER_DB_PASSWORD, value: secret}]"),
        new Rule(
            Part.ROLE,
            "may neither do everything nor read secrets",
            role -> !role.toString().matches(".*\"(\\*|secrets)\".*"),
            "{resources: [services], verbs: ['*']}"),
        new Rule(
            Part.COMPOSE,
            "runs without privileges",
            spec ->
                spec.path("read_only").asBoolean()
                    && spec.path("cap_drop").toString().equals("[\"ALL\"]")
                    && spec.path("security_opt").toString().contains("no-new-privileges:true")
                    && !spec.has("privileged"),
            "{read_only: true, cap_drop: [ALL]}"),
        new Rule(
            Part.COMPOSE,
            "is open to this machine alone",
            spec ->
                elements(spec.path("ports"))
                    .allMatch(port -> port.asText().startsWith("127.0.0.1:")),
            "ports: ['9080:9080']"),
        new Rule(
            Part.IMAGE,
            "is not root's",
            image -> image.asText().matches("(?s).*\\nUSER [1-9]\\d*:\\d+\\n(?!(.*\\n)?USER ).*"),
            "\nUSER 10001:0\nRUN true\nUSER root\n"),
        new Rule(
            Part.IMAGE,
            "is made from images of one version",
            image ->
                Pattern.compile("(?m)^ARG (?:JDK|BASE)=(.*)$|^FROM (?!\\$)(\\S+)")
                    .matcher(image.asText())
                    .results()
                    .allMatch(baseImage ->
                        hasVersion(
                            baseImage.group(1) == null ? baseImage.group(2) : baseImage.group(1))),
            "FROM debian"),
        new Rule(
            Part.IMAGE,
            "has a health check, and nothing that ADD fetched",
            image -> image.asText().matches("(?s)(?!.*\\nADD ).*\\nHEALTHCHECK .*"),
            "\nADD https://example.com/a /a\nHEALTHCHECK CMD a\n"),
        new Rule(
            Part.IMAGE,
            "keeps no password",
            image -> !image.asText().matches("(?s).*\\n(ENV|ARG) " + SECRET_NAME_PATTERN + "\\b.*"),
            "\nENV FAILOVER_DB_PASSWORD=secret\n"),
        new Rule(
            Part.IMAGE,
            "installs what is named alone",
            image ->
                !image
                    .asText()
                    .matches("(?s).*apt-get install (?![^\\n]*--no-install-recommends).*"),
            "RUN apt-get install -y maven"));
  }

  @ParameterizedTest
  @MethodSource("rules")
  void deploymentSatisfiesEachRuleAndViolationsAreDetected(Rule rule) throws IOException {
    assertThat(loadSpecs(rule.part())).isNotEmpty().allMatch(rule.isKept());
    JsonNode violatingSpec =
        rule.part() == Part.IMAGE
            ? TextNode.valueOf(rule.broken())
            : Manifests.parse(rule.broken()).getFirst();
    assertThat(rule.isKept()).rejects(violatingSpec);
  }

  private static List<JsonNode> loadSpecs(Part part) throws IOException {
    List<JsonNode> chart = ChartTest.renderWithAllValues();
    JsonNode pod = Manifests.find(chart, "StatefulSet").at("/spec/template/spec");
    return switch (part) {
      case POD -> List.of(pod);
      case CONTAINER ->
          Stream.of("containers", "initContainers")
              .flatMap(kind -> elements(pod.path(kind)))
              .toList();
      case ROLE -> elements(Manifests.find(chart, "Role").path("rules")).toList();
      case COMPOSE -> composeServices();
      case IMAGE ->
          List.of(TextNode.valueOf(Files.readString(CONTAINERS.resolve("Containerfile"))));
    };
  }

  /** Those of the program; PostgreSQL and Redis are there to try it with. */
  private static List<JsonNode> composeServices() throws IOException {
    JsonNode file =
        Manifests.parse(Files.readString(CONTAINERS.resolve("compose.yaml"))).getFirst();
    return elements(file.path("services"))
        .filter(service -> service.path("<<").asText().equals("dashboard"))
        .map(service ->
            (JsonNode) file.withObject("x-dashboard").deepCopy().setAll((ObjectNode) service))
        .toList();
  }

  private static Stream<JsonNode> elements(JsonNode parent) {
    return StreamSupport.stream(parent.spliterator(), false);
  }

  private static boolean hasVersion(String image) {
    return image.matches(".*:[^:/]+") && !image.endsWith(":latest");
  }
}
