package org.failoverdashboard.web.ldap;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.access.api.GroupRoleMapping;
import org.failoverdashboard.common.network.HostPort;

/**
 * The settings for LDAP sign-in, read by {@link LdapSettingsReader}.
 *
 * @param servers the directory's servers; the first that responds is used
 * @param secrecy the TLS mode
 * @param bindDn the account for searches; empty for anonymous
 * @param users the base DN of users
 * @param filter the user filter, with {@code {0}} for the name
 * @param ids immutable id attributes; the first one present is used
 * @param groups the user attribute that lists groups
 * @param groupsBelow the base DN for group searches; empty if user entries list all groups
 * @param label identifies the directory in usernames
 * @param life the maximum session lifetime
 * @param authorities a PEM file of trusted CAs; empty for Java's defaults
 */
record LdapSettings(
    List<HostPort> servers,
    LdapTlsMode secrecy,
    Optional<String> bindDn,
    String bindPassword,
    String users,
    String filter,
    List<String> ids,
    String groups,
    Optional<String> groupsBelow,
    String label,
    GroupRoleMapping roles,
    Duration life,
    Optional<String> authorities) {

  LdapSettings {
    servers = List.copyOf(servers);
    ids = List.copyOf(ids);
  }

  /** How a connection to a directory is encrypted. */
  enum LdapTlsMode {
    /** From the beginning ({@code ldaps}). */
    TLS,
    /** Upgraded before credentials are sent (StartTLS, RFC 4511, 4.14). */
    START_TLS,
    /** Unencrypted; allowed only on loopback. */
    NONE
  }

  /** Returns the directory's URL. */
  String issuer() {
    return (secrecy == LdapTlsMode.TLS ? "ldaps://" : "ldap://") + servers.getFirst();
  }

  /** Returns the local name of an LDAP user. */
  String localName(String name) {
    return name + "~" + label;
  }

  /** Without the password. */
  @Override
  public String toString() {
    return "LdapSettings[" + issuer() + "]";
  }
}
