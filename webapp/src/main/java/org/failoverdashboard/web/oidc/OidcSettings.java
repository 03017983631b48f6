package org.failoverdashboard.web.oidc;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.failoverdashboard.access.api.GroupRoleMapping;
import org.failoverdashboard.web.sso.IdentityProviderSettings;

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
    private static final String VARIABLE_PREFIX = "FAILOVER_OIDC_";

    private final Function<String, Optional<String>> lookup;
    private final IdentityProviderSettings providerSettings;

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

    private SettingsReader(Function<String, Optional<String>> lookup) {
      this.lookup = lookup;
      providerSettings = new IdentityProviderSettings(VARIABLE_PREFIX, lookup);
    }

    /**
     * @param lookup looks up a variable by its full name
     */
    static Read read(Function<String, Optional<String>> lookup) {
      SettingsReader reader = new SettingsReader(lookup);
      if (reader.providerSettings.text("ISSUER").isEmpty()) {
        reader.reportMissingIssuer();
        return new Read(Optional.empty(), reader.providerSettings.wrong());
      }
      OidcSettings settings = reader.readSettings();
      return new Read(
          reader.providerSettings.wrong().isEmpty() ? Optional.of(settings) : Optional.empty(),
          reader.providerSettings.wrong());
    }

    private void reportMissingIssuer() {
      for (String settingName : List.of("CLIENT_ID", "CLIENT_SECRET", "ROLES")) {
        if (providerSettings.text(settingName).isPresent()) {
          providerSettings.wrong(
              "ISSUER",
              "is missing, but "
                  + VARIABLE_PREFIX
                  + settingName
                  + " is set. Set it to the identity provider's issuer, such as"
                  + " https://sso.example.com/realms/company");
          return;
        }
      }
    }

    private OidcSettings readSettings() {
      String issuer = readIssuer();
      if (lookup.apply("FAILOVER_SECRET_KEY").isEmpty()) {
        providerSettings.wrong(
            "FAILOVER_SECRET_KEY is missing: OIDC sign-in requires it. Generate one"
                + " with `openssl rand -base64 32` and use it on all instances.");
      }
      return new OidcSettings(
          issuer,
          providerSettings.required(
              "CLIENT_ID", "set it to the client ID registered at the identity provider"),
          providerSettings.text("CLIENT_SECRET"),
          providerSettings.label(parseSecureUrl(issuer).map(URI::getHost).orElse("provider")),
          List.of(providerSettings.text("SCOPES").orElseThrow().split("[ ,]+", -1)),
          providerSettings.text("GROUPS_CLAIM").orElseThrow(),
          providerSettings.text("NAME_CLAIM").orElseThrow(),
          providerSettings.roles(),
          readPublicUrl(),
          providerSettings.sessionLifetime(),
          providerSettings.text("CA_FILE"));
    }

    private String readIssuer() {
      String issuer = providerSettings.text("ISSUER").orElse("");
      if (parseSecureUrl(issuer).isEmpty()) {
        providerSettings.wrong(
            "ISSUER",
            "\"" + issuer + "\" is not an https:// URL; use the identity provider's issuer URL");
      }
      return issuer;
    }

    /** Allows plain HTTP only on loopback, where it cannot be intercepted. */
    private static Optional<URI> parseSecureUrl(String text) {
      try {
        URI uri = URI.create(text);
        String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
        String host = uri.getHost();
        boolean secure =
            scheme.equals("https")
                || (scheme.equals("http")
                    && IdentityProviderSettings.LOOPBACK_HOSTS.contains(String.valueOf(host)));
        return host != null && secure ? Optional.of(uri) : Optional.empty();
      } catch (IllegalArgumentException malformed) {
        return Optional.empty();
      }
    }

    private Optional<URI> readPublicUrl() {
      Optional<String> text = lookup.apply("FAILOVER_PUBLIC_URL").filter(value -> !value.isBlank());
      Optional<URI> publicUrl = text.flatMap(SettingsReader::parseSecureUrl);
      if (text.isPresent() && publicUrl.isEmpty()) {
        providerSettings.wrong(
            "FAILOVER_PUBLIC_URL \""
                + text.get()
                + "\" is not an https:// URL. Set it to the URL that browsers use, such"
                + " as https://failover.example.com");
      }
      return publicUrl;
    }
  }
}
