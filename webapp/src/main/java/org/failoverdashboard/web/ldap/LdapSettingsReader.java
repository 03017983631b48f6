package org.failoverdashboard.web.ldap;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.web.ldap.LdapSettings.LdapTlsMode;
import org.failoverdashboard.web.sso.IdentityProviderSettings;

/** Parses the LDAP settings and collects all errors, each with the name of its variable. */
final class LdapSettingsReader {
  private static final String VARIABLE_PREFIX = "FAILOVER_LDAP_";
  private static final int TLS_PORT = 636;
  private static final int PLAIN_PORT = 389;

  private static final URI PLACEHOLDER_URL = URI.create("ldaps://localhost");

  /** Active Directory has the second one. */
  private static final List<String> ID_ATTRIBUTES =
      List.of("entryUUID", LdapDirectory.GUID_ATTRIBUTE);

  private final IdentityProviderSettings providerSettings;

  /**
   * The result of parsing.
   *
   * @param settings empty if no directory is configured or there are errors
   * @param wrong the error messages
   */
  record Read(Optional<LdapSettings> settings, List<String> wrong) {
    Read {
      wrong = List.copyOf(wrong);
    }
  }

  private LdapSettingsReader(Function<String, Optional<String>> lookup) {
    providerSettings = new IdentityProviderSettings(VARIABLE_PREFIX, lookup);
  }

  /**
   * @param lookup looks up a variable by its full name
   */
  static Read read(Function<String, Optional<String>> lookup) {
    LdapSettingsReader reader = new LdapSettingsReader(lookup);
    if (reader.providerSettings.text("URL").isEmpty()) {
      return new Read(Optional.empty(), List.of());
    }
    LdapSettings settings = reader.readSettings();
    return new Read(
        reader.providerSettings.wrong().isEmpty() ? Optional.of(settings) : Optional.empty(),
        reader.providerSettings.wrong());
  }

  private LdapSettings readSettings() {
    boolean startTls = readStartTls();
    List<URI> urls = readUrls(startTls);
    LdapTlsMode ldapTlsMode = tlsMode(urls.getFirst(), startTls);
    int defaultPort = ldapTlsMode == LdapTlsMode.TLS ? TLS_PORT : PLAIN_PORT;
    return new LdapSettings(
        urls.stream()
            .map(
                url -> new HostPort(url.getHost(), url.getPort() < 0 ? defaultPort : url.getPort()))
            .toList(),
        ldapTlsMode,
        providerSettings.text("BIND_DN"),
        providerSettings.text("BIND_PASSWORD").orElse(""),
        readUserBaseDn(),
        readFilter(),
        providerSettings.text("ID_ATTRIBUTE").map(List::of).orElse(ID_ATTRIBUTES),
        providerSettings.text("GROUPS_ATTRIBUTE").orElseThrow(),
        providerSettings.text("GROUPS").map(baseDn -> validateDn("GROUPS", baseDn)),
        providerSettings.label(urls.getFirst().getHost()),
        providerSettings.roles().withNormalizedNames(LdapDirectory::normalize),
        providerSettings.sessionLifetime(),
        providerSettings.text("CA_FILE"));
  }

  /** Allows unencrypted connections only on loopback, where passwords cannot be intercepted. */
  private List<URI> readUrls(boolean startTls) {
    List<URI> urls = new ArrayList<>();
    for (String text : providerSettings.text("URL").orElse("").split("[ ,]+")) {
      Optional<URI> url = parseUrl(text, startTls);
      if (url.isEmpty()) {
        providerSettings.wrong(
            "URL", "\"" + text + "\" is not an ldaps:// URL, such as ldaps://ldap.example.com:636");
      } else if (!urls.isEmpty() && !url.get().getScheme().equals(urls.getFirst().getScheme())) {
        providerSettings.wrong(
            "URL", "must use the same scheme for all servers: ldaps:// or ldap://");
      }
      urls.add(url.orElse(PLACEHOLDER_URL));
    }
    return urls;
  }

  private static Optional<URI> parseUrl(String text, boolean startTls) {
    try {
      URI url = URI.create(text);
      boolean ldapSchemeAllowed =
          startTls
              || IdentityProviderSettings.LOOPBACK_HOSTS.contains(String.valueOf(url.getHost()));
      return Optional.of(url)
          .filter(it ->
              it.getHost() != null
                  && ("ldaps".equals(it.getScheme())
                      || ("ldap".equals(it.getScheme()) && ldapSchemeAllowed)));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  private boolean readStartTls() {
    String settingValue = providerSettings.text("STARTTLS").orElseThrow();
    if (!settingValue.equals("true") && !settingValue.equals("false")) {
      providerSettings.wrong("STARTTLS", "\"" + settingValue + "\" must be true or false");
    }
    return settingValue.equals("true");
  }

  private LdapTlsMode tlsMode(URI url, boolean startTls) {
    if (!url.getScheme().equals("ldaps")) {
      return startTls ? LdapTlsMode.START_TLS : LdapTlsMode.NONE;
    }
    if (startTls) {
      providerSettings.wrong("STARTTLS", "requires ldap://, because ldaps:// is already encrypted");
    }
    return LdapTlsMode.TLS;
  }

  private String readUserBaseDn() {
    String baseDn =
        providerSettings.required(
            "USERS", "set it to the base DN of users, such as ou=users,dc=example");
    return validateDn("USERS", baseDn);
  }

  private String validateDn(String name, String entry) {
    if (!DN.isValidDN(entry)) {
      providerSettings.wrong(
          name, "\"" + entry + "\" is not a valid DN, such as ou=users,dc=example");
    }
    return entry;
  }

  private String readFilter() {
    String filter = providerSettings.text("FILTER").orElseThrow();
    if (!filter.contains("{0}") || !filter.startsWith("(") || !isFilter(filter)) {
      providerSettings.wrong(
          "FILTER", "\"" + filter + "\" must be a filter with {0} for the name, such as (uid={0})");
    }
    return filter;
  }

  private static boolean isFilter(String filter) {
    try {
      return !Filter.create(filter.replace("{0}", "name")).toString().isEmpty();
    } catch (LDAPException malformed) {
      return false;
    }
  }
}
