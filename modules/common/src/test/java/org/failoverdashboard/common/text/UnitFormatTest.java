package org.failoverdashboard.common.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnitFormatTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0 ms",
    "143, 143 ms",
    "2540, 2.5 s",
    "3000, 3 s",
    "60000, 1 min",
    "121752, 2 min 1 s",
    "14700000, 4 h 5 min",
    "273600000, 3 d 4 h",
  })
  void formatsDurationInSuitableUnit(long ms, String expected) {
    assertThat(UnitFormat.time(Duration.ofMillis(ms))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"0, 0 B", "16794, 16.4 kB", "12582912, 12.0 MB"})
  void formatsBytesInSuitableUnit(long bytes, String expected) {
    assertThat(UnitFormat.bytes(bytes)).isEqualTo(expected);
  }
}
