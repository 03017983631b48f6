package org.failoverdashboard.access.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.access.domain.PasswordHashCost;
import org.junit.jupiter.api.Test;

class PasswordHasherTest {
  private final PasswordHasher cheapHasher = new PasswordHasher(new PasswordHashCost(1_000));

  @Test
  void onlyTheRightPasswordMatches() {
    String hash = cheapHasher.hash("correct horse");

    assertThat(cheapHasher.matches("correct horse", hash)).isTrue();
    assertThat(cheapHasher.matches("correct horse ", hash)).isFalse();
    assertThat(cheapHasher.matches("", hash)).isFalse();
    assertThat(cheapHasher.hash("correct horse")).isNotEqualTo(hash);
    assertThat(hash).doesNotContain("horse");
  }

  @Test
  void hashIncludesItsIterationCount() {
    PasswordHasher owaspHasher = new PasswordHasher(new PasswordHashCost(210_000));

    assertThat(owaspHasher.hash("correct horse")).startsWith("PBKDF2WithHmacSHA512:210000:");
    assertThat(owaspHasher.matches("correct horse", cheapHasher.hash("correct horse"))).isTrue();
  }

  @Test
  void malformedHashNeverMatches() {
    assertThat(cheapHasher.matches("", "")).isFalse();
    assertThat(cheapHasher.matches("x", "plain:1:x:x")).isFalse();
  }
}
