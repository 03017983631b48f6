package org.failoverdashboard.common.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.failoverdashboard.common.errors.InvalidInputException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReasonValidatorTest {
  @Test
  void acceptsMultilineReason() {
    assertThat(ReasonValidator.required(" The rack moves:\r\n\tuntil noon\n"))
        .isEqualTo("The rack moves:\r\n\tuntil noon");
  }

  /** PostgreSQL refuses NUL in a text: found by the fuzzer. */
  @ParameterizedTest
  @ValueSource(strings = {"\u0000", "until\u0000noon", "\u001b[31mred", "\u0085x"})
  void rejectsControlCharacters(String reason) {
    assertThatThrownBy(() -> ReasonValidator.required(reason))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("control characters");
  }
}
