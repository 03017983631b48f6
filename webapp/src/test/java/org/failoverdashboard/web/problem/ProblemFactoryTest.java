package org.failoverdashboard.web.problem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.errors.StaleVersionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProblemFactoryTest {
  private static final ObjectMapper YAML =
      YAMLMapper.builder().disable(MapperFeature.ALLOW_COERCION_OF_SCALARS).build();

  private static Problem problemFor(Throwable failure) {
    return ProblemFactory.of(failure).orElseThrow();
  }

  @Test
  void mapsEachExceptionToStatusAndType() {
    assertThat(problemFor(new InvalidInputException("port", "is missing")))
        .isEqualTo(
            new Problem(
                "urn:failover:problem:invalid-input",
                "Invalid input",
                400,
                "port is missing",
                "",
                List.of(new Violation("port", "is missing"))));
    assertThat(problemFor(new NotInInventoryException("no")).status()).isEqualTo(404);
    assertThat(problemFor(new InventoryConflictException("name", "taken")).status()).isEqualTo(409);
    assertThat(problemFor(new StaleVersionException("Region a", 1, 2)).status()).isEqualTo(412);
    assertThat(problemFor(new VersionRequiredException()).status()).isEqualTo(428);
    assertThat(problemFor(new ControlDatabaseException("gone")).status()).isEqualTo(503);
    assertThat(problemFor(new TooManyAttemptsException(7)).status()).isEqualTo(429);
  }

  @Test
  void mapsConnectionLossToUnavailableAndSqlErrorToInternal() {
    assertThat(problemFor(new IllegalStateException(new SQLException("gone", "08006"))).status())
        .isEqualTo(503);
    assertThat(ProblemFactory.of(new IllegalStateException(new SQLException("no table", "42P01"))))
        .isEmpty();
    assertThat(ProblemFactory.of(new NullPointerException())).isEmpty();
  }

  /** Faces and CDI wrap what a page throws. */
  @Test
  void detectsDatabaseOutageInNestedCauses() {
    Throwable outage = new ControlDatabaseException("gone");
    Throwable wrapped = new IllegalStateException(new IllegalStateException(outage));

    assertThat(ProblemFactory.findUnavailableProblem(wrapped).orElseThrow().detail())
        .isEqualTo("gone");
    assertThat(
            ProblemFactory.findUnavailableProblem(
                new IllegalStateException(new NullPointerException())))
        .isEmpty();
    assertThat(
            ProblemFactory.findUnavailableProblem(
                new IllegalStateException(new NotInInventoryException("no"))))
        .isEmpty();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          clusters: [{name: a, colour: red}]          | clusters[0].colour        | is not a known field; valid fields: clients, cloudnativepg, dns, name, nodes, patroni, paused, policy
          clusters: [{name: a, nodes: [{port: high}]}] | clusters[0].nodes[0].port | must be a whole number
          clusters: [{name: a, paused: 3}]             | clusters[0].paused        | must be true or false
          clusters: {name: a}                          | clusters                  | must be a list
          clusters: [{policy: [1]}]                    | clusters[0].policy        | must be an object with named fields
          regions: [{latitude: north}]                 | regions[0].latitude       | must be a number
          """)
  void reportsParseErrorsWithPathAndLine(String yaml, String field, String reason) {
    Violation violation = problemFor(parseError(yaml)).errors().getFirst();
    assertThat(violation.field()).isEqualTo(field);
    assertThat(violation.reason()).startsWith("(line 1, column ").contains(reason);
  }

  @Test
  void listsFirstHundredErrorsAndCountsTheRest() {
    Violation violation = new Violation("host", "is missing");

    Problem problem = problemFor(new InvalidInputException(Collections.nCopies(25_000, violation)));

    assertThat(problem.detail()).startsWith("25000 fields are invalid");
    assertThat(problem.errors().size()).isEqualTo(101);
    assertThat(problem.errors().getLast().reason()).startsWith("24900 more errors are not shown");
    assertThat(problemFor(new InvalidInputException(Collections.nCopies(100, violation))).errors())
        .containsOnly(violation);
  }

  @Test
  void shortensErrorThatQuotesHugeValue() {
    String value = "x".repeat(500_000);

    Problem problem = problemFor(new InvalidInputException(value, "was " + value + ". Fix it"));

    assertThat(problem.toString().length()).isLessThan(10_000);
    assertThat(problem.errors().getFirst().reason()).startsWith("was x").endsWith("x. Fix it");
  }

  @Test
  void reportsYamlSentAsJson() {
    assertThatThrownBy(() -> new JsonMapper().readTree("regions: []"))
        .satisfies(failure ->
            assertThat(problemFor(failure).detail())
                .contains("cannot be read as JSON", "Content-Type"));
  }

  @Test
  void problemResponseNeverQuotesSubmittedDocument() {
    String secret = "clusters: [{name: a, nodes: [{port: hunter2}, {password: hunter2]";
    assertThat(problemFor(parseError(secret)).toString()).doesNotContain("hunter2");
    assertThat(problemFor(parseError("regions: \"hunter2")).toString()).doesNotContain("hunter2");
  }

  private static JsonProcessingException parseError(String yaml) {
    return catchThrowableOfType(
        JsonProcessingException.class, () -> YAML.readValue(yaml, InventoryForm.class));
  }
}
