package org.failoverdashboard.common.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QuantityTest {
  @ParameterizedTest
  @CsvSource({
    "slot_limit_bytes, 17179869184, 17179869184, 16 GB",
    "slot_limit_bytes, 17179869185, 17179869185, 17179869185 B",
    "slot_limit_bytes, ' 1.5gb ', 1610612736, 1536 MB",
    "slot_limit_bytes, 9223372036854775807, 9223372036854775807, 9223372036854775807 B",
    "cool_down_ms, 0, 0, 0 ms",
    "cool_down_ms, 0.25 s, 250, 250 ms",
    "cool_down_ms, 61000, 61000, 61 s",
    "cool_down_ms, -60s, -60000, -1 min",
    "approval_minutes, 120 s, 2, 2 min",
    "approval_minutes, 1440, 1440, 1 d",
    "keep_minutes_days, 48 h, 2, 2 d"
  })
  void formattedQuantityParsesToSameValue(
      String field, String input, long value, String formatted) {
    Quantity quantity = Quantity.ofField(field).orElseThrow();
    assertThat(quantity.parse(input)).isEqualTo(value);
    assertThat(quantity.format(value)).isEqualTo(formatted);
    assertThat(quantity.parse(formatted)).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource({
    "BYTES, '', such as 16 GB",
    "BYTES, 30 s, such as 16 GB",
    "BYTES, '1,5 GB', such as 16 GB",
    "BYTES, 1e9, such as 16 GB",
    "BYTES, 8388608 TB, smaller number",
    "MILLISECONDS, 5 m, such as 30 s",
    "MILLISECONDS, 0.5, whole number of milliseconds",
    "MINUTES, 90 s, whole number of minutes"
  })
  void ambiguousOrInexactInputIsRejected(Quantity quantity, String input, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> quantity.parse(input))
        .withMessageContaining(reason);
  }
}
