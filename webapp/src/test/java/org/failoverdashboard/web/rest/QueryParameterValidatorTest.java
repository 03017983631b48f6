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
  private static final Map<String, Class<?>> TAKE =
      QueryParameterValidator.of(method(InventoryResource.class, "take"));

  @Test
  void thoseOfAMethodAndOfItsBeansAreKnown() {
    assertThat(TAKE).containsOnlyKeys("check", "dry_run", "prune").containsValue(boolean.class);
    assertThat(QueryParameterValidator.of(method(EventsResource.class, "events")))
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
  void rejectsUnknownParametersAndInvalidBooleans(String name, String value, String said) {
    assertThat(QueryParameterValidator.wrong(TAKE, Map.of(name, List.of(value))))
        .singleElement()
        .satisfies(wrong -> assertThat(wrong.reason()).contains(said));
  }

  @Test
  void whatIsMeantIsTaken() {
    assertThat(QueryParameterValidator.wrong(TAKE, Map.of("dry_run", List.of("True")))).isEmpty();
  }

  @Test
  void whatIsNoNumberIsRefusedWhereOneIsRead() {
    Map<String, Class<?>> known =
        QueryParameterValidator.of(method(DiscoveryResource.class, "admission"));

    assertThat(QueryParameterValidator.wrong(known, Map.of("port", List.of("5433")))).isEmpty();
    for (String port : List.of("abc", "", "99999999999")) {
      assertThat(QueryParameterValidator.wrong(known, Map.of("port", List.of(port))))
          .singleElement()
          .satisfies(wrong -> assertThat(wrong.reason()).contains("must be a whole number"));
    }
  }

  private static Method method(Class<?> type, String name) {
    return Stream.of(type.getDeclaredMethods())
        .filter(method -> method.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
