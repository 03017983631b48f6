package org.failoverdashboard.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FormResultTest {
  @Test
  void survivesTheCookie() throws IOException {
    FormResult result = new FormResult("Saved “東京”; 1 = 2", true, List.of("a", "b"), "secret");

    assertThat(FormResult.parse(result.toCookieValue())).contains(result);
  }

  @Test
  void longResultFitsTheCookieAndKeepsItsSecret() throws IOException {
    String value =
        new FormResult("\u0001".repeat(9_000), false, Collections.nCopies(900, "detail"), "secret")
            .toCookieValue();

    assertThat(value).hasSizeLessThan(4_000);
    FormResult parsed = FormResult.parse(value).orElseThrow();
    assertThat(parsed.secret()).isEqualTo("secret");
    assertThat(parsed.details())
        .startsWith("detail")
        .endsWith("The audit log has further details.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "%%", "e30", "bnVsbA"})
  void ignoresAnInvalidCookie(String value) {
    assertThat(FormResult.parse(value)).isEmpty();
  }
}
