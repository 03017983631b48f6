package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class NameValuePairsTest {
  @Test
  void parsesPairsAndRejectsANameWithoutValue() {
    assertThat(NameValuePairs.parse("--set", "")).isEmpty();
    assertThat(NameValuePairs.parse("--set", "a=1, b=x=y")).isEqualTo(Map.of("a", "1", "b", "x=y"));
    assertThatThrownBy(() -> NameValuePairs.parse("--set", "a=1,b"))
        .hasMessageContaining("NAME=VALUE");
  }
}
