package org.failoverdashboard.access.domain;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Validates new passwords according to NIST SP 800-63B, 3.1.1.2. A password must be long and
 * uncommon; there are no character class rules.
 */
public final class PasswordRules {
  static final int MIN_LENGTH = 12;
  static final int MAX_LENGTH = 128;
  private static final int MIN_DISTINCT_CHARACTERS = 5;

  private static final List<String> COMMON_WORDS =
      List.of("password", "passwort", "qwertz", "qwerty", "123456", "letmein", "failover", "admin");

  private PasswordRules() {}

  /**
   * @param name the username
   * @return the reason for rejection, or empty if the password is acceptable
   */
  public static Optional<String> refusal(@Nullable String password, String name) {
    if (password == null) {
      return Optional.of("is missing");
    }
    int length = password.codePointCount(0, password.length());
    if (length < MIN_LENGTH || length > MAX_LENGTH) {
      return Optional.of("must be %d to %d characters long".formatted(MIN_LENGTH, MAX_LENGTH));
    }
    if (password.codePoints().distinct().count() < MIN_DISTINCT_CHARACTERS) {
      return Optional.of("must have at least " + MIN_DISTINCT_CHARACTERS + " different characters");
    }
    String lowerCasePassword = password.toLowerCase(Locale.ROOT);
    if (!name.isEmpty() && lowerCasePassword.contains(name)) {
      return Optional.of("must not contain the name");
    }
    List<String> commonWords = COMMON_WORDS.stream().filter(lowerCasePassword::contains).toList();
    // A common word is allowed with enough other characters.
    if (commonWords.stream()
        .anyMatch(word -> lowerCasePassword.length() - word.length() < MIN_LENGTH / 2)) {
      return Optional.of("is too similar to the common password " + commonWords.getFirst());
    }
    return BreachedPasswords.contains(password)
        ? Optional.of("appears in a list of breached passwords; choose a different one")
        : Optional.empty();
  }
}
