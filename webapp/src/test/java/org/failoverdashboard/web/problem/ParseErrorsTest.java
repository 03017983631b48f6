package org.failoverdashboard.web.problem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import org.failoverdashboard.web.yaml.InventoryYaml;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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
}
