package org.failoverdashboard.web.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.ibm.websphere.logging.hpel.LogRecordContext;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LogFieldsTest {
  private static Map<String, String> currentFields() {
    Map<String, String> fields = new HashMap<>();
    LogRecordContext.getExtensions(fields);
    fields.keySet().retainAll(Map.of("request", "", "cluster", "").keySet());
    return fields;
  }

  @Test
  void fieldsAreClearedWhenScopeEnds() {
    LogFields.during(
        Map.of("request", "1"),
        () -> {
          LogFields.during(
              Map.of("request", "2", "cluster", "orders"),
              () ->
                  assertThat(currentFields())
                      .isEqualTo(Map.of("request", "2", "cluster", "orders")));
          assertThat(currentFields()).isEqualTo(Map.of("request", "1"));
        });

    assertThat(currentFields()).isEmpty();
  }
}
