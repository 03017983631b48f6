package org.failoverdashboard.access.domain;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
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

  private static final List<BiFunction<String, String, Optional<String>>> RULES =
      List.of(
          PasswordRules::checkLength,
          PasswordRules::checkVariety,
          PasswordRules::checkUserName,
          PasswordRules::checkCommonWords,
          PasswordRules::checkBreached);

  private PasswordRules() {}

  /**
   * @param name the username
   * @return the reason for rejection, or empty if the password is acceptable
   */
  public static Optional<String> refusal(@Nullable String password, String name) {
    if (password == null) {
      return Optional.of("is missing");
    }
    return RULES.stream()
        .map(rule -> rule.apply(password, name))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<String> checkLength(String password, String name) {
    int length = password.codePointCount(0, password.length());
    return length < MIN_LENGTH || length > MAX_LENGTH
        ? Optional.of("must be %d to %d characters long".formatted(MIN_LENGTH, MAX_LENGTH))
        : Optional.empty();
  }

  private static Optional<String> checkVariety(String password, String name) {
    return password.codePoints().distinct().count() < MIN_DISTINCT_CHARACTERS
        ? Optional.of("must have at least " + MIN_DISTINCT_CHARACTERS + " different characters")
        : Optional.empty();
  }

  private static Optional<String> checkUserName(String password, String name) {
    return !name.isEmpty() && password.toLowerCase(Locale.ROOT).contains(name)
        ? Optional.of("must not contain the name")
        : Optional.empty();
  }

  /** Requires enough characters in addition to a common word. */
  private static Optional<String> checkCommonWords(String password, String name) {
    String lowerCase = password.toLowerCase(Locale.ROOT);
    boolean tooCommon =
        COMMON_WORDS.stream()
            .anyMatch(word ->
                lowerCase.contains(word) && lowerCase.length() - word.length() < MIN_LENGTH / 2);
    return tooCommon
        ? Optional.of("is too similar to the common password " + findCommonWord(lowerCase))
        : Optional.empty();
  }

  private static Optional<String> checkBreached(String password, String name) {
    return BreachedPasswords.contains(password)
        ? Optional.of("appears in a list of breached passwords; choose a different one")
        : Optional.empty();
  }

  private static String findCommonWord(String password) {
    return Stream.concat(COMMON_WORDS.stream().filter(password::contains), Stream.of(""))
        .findFirst()
        .orElse("");
  }
}
