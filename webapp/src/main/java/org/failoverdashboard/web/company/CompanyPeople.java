package org.failoverdashboard.web.company;

import java.text.Normalizer;
import java.util.Locale;
import java.util.regex.Pattern;
import org.failoverdashboard.access.api.ExternalPeople.SignIn;
import org.failoverdashboard.access.api.Identity;

/** How people of a company may be called, and which of them come in. */
public final class CompanyPeople {
  /** What a name may hold besides letters and digits, for people. */
  public static final String NAME_SIGNS = ". _ @ + - ' ! ^ and single spaces";

  /**
   * Letters of all scripts with their marks, and what Entra ID, Google and Active Directory allow
   * besides, as far as it cannot break out of an address, a log or a page. Liberty takes no {@code
   * #} in an address, encoded or not, and {@code ~} stands before the company's label.
   */
  private static final Pattern NAME =
      Pattern.compile(
          "(?=.{1,100}$)[\\p{L}\\p{M}\\p{N}._@+'!^-]+( [\\p{L}\\p{M}\\p{N}._@+'!^-]+)*");

  private CompanyPeople() {}

  /** As it is written here; empty for what is no name. */
  public static String name(String said) {
    String name = Normalizer.normalize(said.strip(), Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
    return NAME.matcher(name).matches() ? name : "";
  }

  /** Lets in whom a provider or a directory vouched for, unless something here is against it. */
  public static Identity admitted(SignIn arrived) throws RefusedException {
    return switch (arrived) {
      case SignIn.Welcome(Identity who) -> who;
      case SignIn.Disabled(String name) ->
          throw new RefusedException(SignInRefusal.DISABLED, "Disabled here", name);
      case SignIn.NameTaken(String name) ->
          throw new RefusedException(
              SignInRefusal.NAME_TAKEN, "Somebody else from there had this name before", name);
    };
  }
}
