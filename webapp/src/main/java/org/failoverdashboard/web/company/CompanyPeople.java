package org.failoverdashboard.web.company;

import java.text.Normalizer;
import java.util.Locale;
import java.util.regex.Pattern;
import org.failoverdashboard.access.api.ExternalPeople.SignIn;
import org.failoverdashboard.access.api.Identity;

/** Username and admission rules shared by OIDC and LDAP sign-in. */
public final class CompanyPeople {
  /** The characters allowed besides letters and digits, as shown in error messages. */
  public static final String NAME_SIGNS = ". _ @ + - ' ! ^ and single spaces";

  /**
   * Allows letters of all scripts, and those special characters of Entra ID, Google and Active
   * Directory that are safe in URLs, logs and pages. Liberty rejects {@code #} in a URL even when
   * encoded, and {@code ~} separates the provider's label.
   */
  private static final Pattern NAME =
      Pattern.compile(
          "(?=.{1,100}$)[\\p{L}\\p{M}\\p{N}._@+'!^-]+( [\\p{L}\\p{M}\\p{N}._@+'!^-]+)*");

  private CompanyPeople() {}

  /** Returns the normalized name, or an empty string if it is invalid. */
  public static String name(String said) {
    String name = Normalizer.normalize(said.strip(), Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
    return NAME.matcher(name).matches() ? name : "";
  }

  /** Returns the external user's identity, unless the account is disabled or the name is taken. */
  public static Identity admitted(SignIn arrived) throws RefusedException {
    return switch (arrived) {
      case SignIn.Welcome(Identity who) -> who;
      case SignIn.Disabled(String name) ->
          throw new RefusedException(SignInRefusal.DISABLED, "The account is disabled", name);
      case SignIn.NameTaken(String name) ->
          throw new RefusedException(
              SignInRefusal.NAME_TAKEN,
              "Another account from this identity provider already has this name",
              name);
    };
  }
}
