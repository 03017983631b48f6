package org.failoverdashboard.web.problem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import org.failoverdashboard.web.yaml.InventoryYaml;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ParseErrorsTest {
  @ParameterizedTest
  @ValueSource(strings = {"{\"a\": 1,}", "[1,]"})
  void parseErrorMentionsTrailingComma(String json) {
    assertThatThrownBy(() -> new JsonMapper().readTree(json))
        .isInstanceOfSatisfying(
            JsonProcessingException.class,
            error -> assertThat(ParseErrors.explain(error).reason()).contains("trailing comma"));
  }

  @Test
  void parseErrorSuggestsRemovingQuotesAroundNumber() {
    assertThatThrownBy(() -> InventoryYaml.read("clusters: [{nodes: [{port: '5433'}]}]"))
        .isInstanceOfSatisfying(
            JsonProcessingException.class,
            error -> assertThat(ParseErrors.explain(error).reason()).endsWith("remove the quotes"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "password: @hunter2     | starts with a special character in quotes",
        "password: %hunter2     | starts with a special character in quotes",
        "password: >hunter2     | starts with a special character in quotes",
        "password: \"hunter2    | the quote is not closed",
        "password: \"\\hunter2\"| backslash in single quotes",
        "password: hunter2: x   | put a value that contains a colon in quotes",
        "password:hunter2       | put a colon and a space after the field name",
        "'  password: hunter2'  | check the indentation",
        "- password: hunter2    | check the indentation",
        "port: 99999999999      | is out of range"
      })
  void yamlErrorNamesLineAndFix(String field, String advice) {
    String yaml = "clusters:\n  - nodes:\n      - name: a\n        %s\n        user: u\n";

    assertThat(explainYaml(yaml.formatted(field)))
        .contains("(line 4,", advice)
        .doesNotContain("hunter2", "Content-Type");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "clusters: [{nodes: [{port: 05432}]}]              | nodes[0].port",
        "clusters: [{nodes: [{port: 08080}]}]              | nodes[0].port",
        "clusters: [{nodes: [{port: !!int 05432}]}]        | nodes[0].port",
        "clusters: [{nodes: [{priority: +0_10}]}]          | nodes[0].priority",
        "clusters: [{policy: {max_loss_bytes: 016777216}}] | policy.max_loss_bytes",
        "regions: [{longitude: -010}]                      | regions[0].longitude"
      })
  void rejectsNumberWithLeadingZero(String yaml, String field) {
    assertThat(explainYaml(yaml)).contains(field, "(line 1,", "without quotes and leading zeros");
  }

  @Test
  void missingSpaceInFlowMappingDoesNotRevealPassword() {
    assertThat(explainYaml("clusters: [{nodes: [{password:hunter2}]}]"))
        .contains("clusters[0].nodes[0].password", "needs a space after the colon")
        .doesNotContain("hunter2");
  }

  private static String explainYaml(String yaml) {
    return ParseErrors.explain(
            catchThrowableOfType(JsonProcessingException.class, () -> InventoryYaml.read(yaml)))
        .toString();
  }
}
