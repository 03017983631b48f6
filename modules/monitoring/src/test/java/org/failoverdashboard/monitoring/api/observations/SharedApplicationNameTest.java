package org.failoverdashboard.monitoring.api.observations;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests cascade detection among standbys that share a name, such as Debian's 15/main. */
class SharedApplicationNameTest {
  /**
   * @param receiverCounts how many receivers of that name each standby lists
   */
  @ParameterizedTest
  @CsvSource({
    "2, b=0 c=0, b, false",
    "1, b=1 c=0, b, false",
    "1, b=1 c=0, c, true",
    "2, b=1 c=0 d=0, b, false",
    "2, b=1 c=0 d=0, c, unknown",
    "1, b=1 c=1 d=0, d, unknown"
  })
  void infersCascadingFromReceiverCounts(
      long primary, String receiverCounts, String standby, String expected) {
    Map<String, Long> standbys =
        Arrays.stream(receiverCounts.split(" "))
            .map(entry -> entry.split("="))
            .collect(Collectors.toMap(pair -> pair[0], pair -> Long.valueOf(pair[1])));

    SharedApplicationName<String> name =
        new SharedApplicationName<>(primary, standbys, Set.copyOf(standbys.keySet()));

    assertThat(name.cascades(standby).map(String::valueOf).orElse("unknown")).isEqualTo(expected);
  }
}
