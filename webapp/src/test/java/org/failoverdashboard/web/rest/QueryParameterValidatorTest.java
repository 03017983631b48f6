package org.failoverdashboard.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.failoverdashboard.web.inventory.DiscoveryResource;
import org.failoverdashboard.web.inventory.InventoryResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueryParameterValidatorTest {
  private static final Map<String, Class<?>> IMPORT_PARAMETERS =
      QueryParameterValidator.declaredParameters(method(InventoryResource.class, "take"));

  @Test
  void findsMethodAndBeanParameters() {
    assertThat(IMPORT_PARAMETERS)
        .containsOnlyKeys("check", "dry_run", "preview_digest", "prune")
        .containsValue(boolean.class);
    assertThat(QueryParameterValidator.declaredParameters(method(EventsResource.class, "events")))
        .containsKeys("stream", "correlation", "cursor", "limit");
  }

  @ParameterizedTest
  @CsvSource({
    "dryrun, true, valid parameters: check",
    "DRY_RUN, true, valid parameters: check",
    "dry_run, yes, must be true or false",
    "dry_run, 1, must be true or false",
    "dry_run, '', must be true or false"
  })
  void rejectsUnknownParametersAndInvalidBooleans(
      String name, String value, String expectedReason) {
    assertThat(
            QueryParameterValidator.validateParameters(
                IMPORT_PARAMETERS, Map.of(name, List.of(value))))
        .singleElement()
        .satisfies(violation -> assertThat(violation.reason()).contains(expectedReason));
  }

  @Test
  void acceptsValidParameters() {
    assertThat(
            QueryParameterValidator.validateParameters(
                IMPORT_PARAMETERS, Map.of("dry_run", List.of("True"))))
        .isEmpty();
  }

  @Test
  void rejectsNonNumericValueForNumericParameter() {
    Map<String, Class<?>> parameterTypes =
        QueryParameterValidator.declaredParameters(method(DiscoveryResource.class, "admission"));

    assertThat(
            QueryParameterValidator.validateParameters(
                parameterTypes, Map.of("port", List.of("5433"))))
        .isEmpty();
    for (String port : List.of("abc", "", "99999999999")) {
      assertThat(
              QueryParameterValidator.validateParameters(
                  parameterTypes, Map.of("port", List.of(port))))
          .singleElement()
          .satisfies(
              violation -> assertThat(violation.reason()).contains("must be a whole number"));
    }
  }

  private static Method method(Class<?> type, String name) {
    return Stream.of(type.getDeclaredMethods())
        .filter(method -> method.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
