package org.failoverdashboard.web.sso;

import java.text.Normalizer;
import java.util.Locale;
import java.util.regex.Pattern;
import org.failoverdashboard.access.api.ExternalUserService.RegistrationResult;
import org.failoverdashboard.access.api.Identity;

/** Username and admission rules shared by OIDC and LDAP sign-in. */
public final class ExternalUserRules {
  /** The characters allowed besides letters and digits, as shown in error messages. */
  public static final String ALLOWED_NAME_SYMBOLS = ". _ @ + - ' ! ^ and single spaces";

  /**
   * Allows letters of all scripts, and those special characters of Entra ID, Google and Active
   * Directory that are safe in URLs, logs and pages. Liberty rejects {@code #} in a URL even when
   * encoded, and {@code ~} separates the provider's label.
   */
  private static final Pattern USERNAME_PATTERN =
      Pattern.compile(
          "(?=.{1,100}$)[\\p{L}\\p{M}\\p{N}._@+'!^-]+( [\\p{L}\\p{M}\\p{N}._@+'!^-]+)*");

  private ExternalUserRules() {}

  /** Returns the normalized name, or an empty string if it is invalid. */
  public static String name(String rawName) {
    String username =
        Normalizer.normalize(rawName.strip(), Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
    return USERNAME_PATTERN.matcher(username).matches() ? username : "";
  }

  /** Returns the external user's identity, unless the account is disabled or the name is taken. */
  public static Identity admitted(RegistrationResult registration) throws SignInRefusedException {
    return switch (registration) {
      case RegistrationResult.Admitted(Identity identity) -> identity;
      case RegistrationResult.Disabled(String name) ->
          throw new SignInRefusedException(SignInRefusal.DISABLED, "The account is disabled", name);
      case RegistrationResult.NameTaken(String name) ->
          throw new SignInRefusedException(
              SignInRefusal.NAME_TAKEN,
              "Another account from this identity provider already has this name",
              name);
    };
  }
}
