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
import org.failoverdashboard.web.company.IdentityProviderSettings;
import org.failoverdashboard.web.ldap.LdapSettings.LdapTlsMode;

/** Parses the LDAP settings and collects all errors, each with the name of its variable. */
final class LdapSettingsReader {
  private static final String PREFIX = "FAILOVER_LDAP_";
  private static final int TLS_PORT = 636;
  private static final int PORT = 389;

  private static final URI NOWHERE = URI.create("ldaps://localhost");

  /** Active Directory has the second one. */
  private static final List<String> IDS = List.of("entryUUID", LdapDirectory.GUID);

  private final IdentityProviderSettings company;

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

  private LdapSettingsReader(Function<String, Optional<String>> given) {
    company = new IdentityProviderSettings(PREFIX, given);
  }

  /**
   * @param given looks up a variable by its full name
   */
  static Read read(Function<String, Optional<String>> given) {
    LdapSettingsReader reader = new LdapSettingsReader(given);
    if (reader.company.text("URL").isEmpty()) {
      return new Read(Optional.empty(), List.of());
    }
    LdapSettings settings = reader.settings();
    return new Read(
        reader.company.wrong().isEmpty() ? Optional.of(settings) : Optional.empty(),
        reader.company.wrong());
  }

  private LdapSettings settings() {
    boolean startTls = startTls();
    List<URI> urls = urls(startTls);
    LdapTlsMode ldapTlsMode = secrecy(urls.getFirst(), startTls);
    int usual = ldapTlsMode == LdapTlsMode.TLS ? TLS_PORT : PORT;
    return new LdapSettings(
        urls.stream()
            .map(url -> new HostPort(url.getHost(), url.getPort() < 0 ? usual : url.getPort()))
            .toList(),
        ldapTlsMode,
        company.text("BIND_DN"),
        company.text("BIND_PASSWORD").orElse(""),
        people(),
        filter(),
        company.text("ID_ATTRIBUTE").map(List::of).orElse(IDS),
        company.text("GROUPS_ATTRIBUTE").orElseThrow(),
        company.text("GROUPS").map(below -> entry("GROUPS", below)),
        company.label(urls.getFirst().getHost()),
        company.roles().withNormalizedNames(LdapDirectory::normalize),
        company.sessionLifetime(),
        company.text("CA_FILE"));
  }

  /** Allows unencrypted connections only on loopback, where passwords cannot be intercepted. */
  private List<URI> urls(boolean startTls) {
    List<URI> urls = new ArrayList<>();
    for (String text : company.text("URL").orElse("").split("[ ,]+")) {
      Optional<URI> url = url(text, startTls);
      if (url.isEmpty()) {
        company.wrong(
            "URL", "\"" + text + "\" is not an ldaps:// URL, such as ldaps://ldap.example.com:636");
      } else if (!urls.isEmpty() && !url.get().getScheme().equals(urls.getFirst().getScheme())) {
        company.wrong("URL", "must use the same scheme for all servers: ldaps:// or ldap://");
      }
      urls.add(url.orElse(NOWHERE));
    }
    return urls;
  }

  private static Optional<URI> url(String text, boolean startTls) {
    try {
      URI url = URI.create(text);
      boolean plain =
          startTls || IdentityProviderSettings.LOOPBACK.contains(String.valueOf(url.getHost()));
      return Optional.of(url)
          .filter(it ->
              it.getHost() != null
                  && ("ldaps".equals(it.getScheme()) || ("ldap".equals(it.getScheme()) && plain)));
    } catch (IllegalArgumentException nonsense) {
      return Optional.empty();
    }
  }

  private boolean startTls() {
    String text = company.text("STARTTLS").orElseThrow();
    if (!text.equals("true") && !text.equals("false")) {
      company.wrong("STARTTLS", "\"" + text + "\" must be true or false");
    }
    return text.equals("true");
  }

  private LdapTlsMode secrecy(URI url, boolean startTls) {
    if (!url.getScheme().equals("ldaps")) {
      return startTls ? LdapTlsMode.START_TLS : LdapTlsMode.NONE;
    }
    if (startTls) {
      company.wrong("STARTTLS", "requires ldap://, because ldaps:// is already encrypted");
    }
    return LdapTlsMode.TLS;
  }

  /** The launcher passes FAILOVER_LDAP_USERS on under its original name. */
  private String people() {
    String base = company.text("PEOPLE").orElse("");
    if (base.isEmpty()) {
      company.wrong(
          "USERS", "is missing: set it to the base DN of users, such as ou=people,dc=example");
    }
    return entry("USERS", base);
  }

  private String entry(String name, String entry) {
    if (!DN.isValidDN(entry)) {
      company.wrong(name, "\"" + entry + "\" is not a valid DN, such as ou=people,dc=example");
    }
    return entry;
  }

  private String filter() {
    String filter = company.text("FILTER").orElseThrow();
    if (!filter.contains("{0}") || !filter.startsWith("(") || !isFilter(filter)) {
      company.wrong(
          "FILTER", "\"" + filter + "\" must be a filter with {0} for the name, such as (uid={0})");
    }
    return filter;
  }

  private static boolean isFilter(String filter) {
    try {
      return !Filter.create(filter.replace("{0}", "name")).toString().isEmpty();
    } catch (LDAPException unreadable) {
      return false;
    }
  }
}
