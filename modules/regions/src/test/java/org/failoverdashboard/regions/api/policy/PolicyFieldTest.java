package org.failoverdashboard.regions.api.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class PolicyFieldTest {
  @Test
  void fieldOrderMatchesRecordComponents() {
    List<String> keys = Arrays.stream(PolicyField.values()).map(PolicyField::key).toList();

    assertThat(componentNames(PolicyForm.class)).isEqualTo(keys);
    // Without the unit, which is that of the type.
    assertThat(componentNames(Policy.class))
        .zipSatisfy(keys, (component, key) -> assertThat(key).startsWith(component));
  }

  private static List<String> componentNames(Class<? extends Record> type) {
    return Arrays.stream(type.getRecordComponents())
        .map(component -> component.getName().replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT))
        .toList();
  }

  @Test
  void policyRoundTripsThroughForm() {
    Policy other =
        Policy.DEFAULT
            .with(PolicyField.SILENCE_LIMIT_MS, 77)
            .with(PolicyField.ON_WRITES_STALLED, "fail_over")
            .with(PolicyField.REGION_ORDER, List.of("eu"));

    assertThat(other.silenceLimit()).isEqualTo(Duration.ofMillis(77));
    assertThat(other.onWritesStalled()).isEqualTo(FailureResponse.FAIL_OVER);
    assertThat(PolicyForm.of(other).or(Policy.DEFAULT)).isEqualTo(other);
    assertThat(PolicyForm.EMPTY.or(other)).isEqualTo(other);
  }
}
