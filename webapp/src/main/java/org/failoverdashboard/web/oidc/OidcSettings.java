package org.failoverdashboard.web.oidc;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.failoverdashboard.access.api.GroupRoleMapping;
import org.failoverdashboard.web.company.IdentityProviderSettings;

/**
 * The settings for OpenID Connect sign-in, read by {@link SettingsReader}.
 *
 * @param issuer exactly as the provider reports it
 * @param secret empty for a public client, which uses only PKCE
 * @param label identifies the provider on the button and in usernames
 * @param scopes the scopes to request
 * @param groups the groups claim; a dot selects a nested field
 * @param name the username claim
 * @param own the public URL of Failover Dashboard; empty to use the request's URL
 * @param life the maximum session lifetime, which limits how long outdated permissions apply
 * @param authorities a PEM file of trusted CAs; empty for Java's defaults
 */
record OidcSettings(
    String issuer,
    String client,
    Optional<String> secret,
    String label,
    List<String> scopes,
    String groups,
    String name,
    GroupRoleMapping roles,
    Optional<URI> own,
    Duration life,
    Optional<String> authorities) {
  OidcSettings {
    scopes = List.copyOf(scopes);
  }

  /** Without the secret. */
  @Override
  public String toString() {
    return "OidcSettings[" + issuer + ", client " + client + "]";
  }

  /** Parses the OIDC settings and collects all errors, each with the name of its variable. */
  static final class SettingsReader {
    private static final String PREFIX = "FAILOVER_OIDC_";

    private final Function<String, Optional<String>> given;
    private final IdentityProviderSettings company;

    /**
     * The result of parsing.
     *
     * @param settings empty if no provider is configured or there are errors
     * @param wrong the error messages
     */
    record Read(Optional<OidcSettings> settings, List<String> wrong) {
      Read {
        wrong = List.copyOf(wrong);
      }
    }

    private SettingsReader(Function<String, Optional<String>> given) {
      this.given = given;
      company = new IdentityProviderSettings(PREFIX, given);
    }

    /**
     * @param given looks up a variable by its full name
     */
    static Read read(Function<String, Optional<String>> given) {
      SettingsReader reader = new SettingsReader(given);
      if (reader.company.text("ISSUER").isEmpty()) {
        reader.forgotten();
        return new Read(Optional.empty(), reader.company.wrong());
      }
      OidcSettings settings = reader.settings();
      return new Read(
          reader.company.wrong().isEmpty() ? Optional.of(settings) : Optional.empty(),
          reader.company.wrong());
    }

    private void forgotten() {
      for (String each : List.of("CLIENT_ID", "CLIENT_SECRET", "ROLES")) {
        if (company.text(each).isPresent()) {
          company.wrong(
              "ISSUER",
              "is missing, but "
                  + PREFIX
                  + each
                  + " is set. Set it to the identity provider's issuer, such as"
                  + " https://sso.example.com/realms/company");
          return;
        }
      }
    }

    private OidcSettings settings() {
      String issuer = issuer();
      if (given.apply("FAILOVER_SECRET_KEY").isEmpty()) {
        company.wrong(
            "FAILOVER_SECRET_KEY is missing: OIDC sign-in requires it. Generate one"
                + " with `openssl rand -base64 32` and use it on all instances.");
      }
      return new OidcSettings(
          issuer,
          company.required(
              "CLIENT_ID", "set it to the client ID registered at the identity provider"),
          company.text("CLIENT_SECRET"),
          company.label(address(issuer).map(URI::getHost).orElse("provider")),
          List.of(company.text("SCOPES").orElseThrow().split("[ ,]+", -1)),
          company.text("GROUPS_CLAIM").orElseThrow(),
          company.text("NAME_CLAIM").orElseThrow(),
          company.roles(),
          own(),
          company.sessionLifetime(),
          company.text("CA_FILE"));
    }

    private String issuer() {
      String issuer = company.text("ISSUER").orElse("");
      if (address(issuer).isEmpty()) {
        company.wrong(
            "ISSUER",
            "\"" + issuer + "\" is not an https:// URL; use the identity provider's issuer URL");
      }
      return issuer;
    }

    /** Allows plain HTTP only on loopback, where it cannot be intercepted. */
    private static Optional<URI> address(String text) {
      try {
        URI uri = URI.create(text);
        String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
        String host = uri.getHost();
        boolean secret =
            scheme.equals("https")
                || (scheme.equals("http")
                    && IdentityProviderSettings.LOOPBACK.contains(String.valueOf(host)));
        return host != null && secret ? Optional.of(uri) : Optional.empty();
      } catch (IllegalArgumentException nonsense) {
        return Optional.empty();
      }
    }

    private Optional<URI> own() {
      Optional<String> text = given.apply("FAILOVER_PUBLIC_URL").filter(each -> !each.isBlank());
      Optional<URI> own = text.flatMap(SettingsReader::address);
      if (text.isPresent() && own.isEmpty()) {
        company.wrong(
            "FAILOVER_PUBLIC_URL \""
                + text.get()
                + "\" is not an https:// URL. Set it to the URL that browsers use, such"
                + " as https://failover.example.com");
      }
      return own;
    }
  }
}
