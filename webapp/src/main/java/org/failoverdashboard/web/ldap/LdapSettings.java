package org.failoverdashboard.web.ldap;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.access.api.RoleMap;
import org.failoverdashboard.regions.api.network.HostPort;

/**
 * How people of a directory are found; read by {@link LdapSettingsReader}.
 *
 * @param servers of the one directory; the first that answers is asked
 * @param secrecy how the connection is encrypted
 * @param bindDn who looks people up; empty for nobody in particular
 * @param people below which entry they stand
 * @param filter finds one by name, which stands for {@code {0}}
 * @param ids attributes that never change; the first that a person has counts
 * @param groups the attribute of a person that names the groups
 * @param groupsBelow the entry below which groups are looked for that name their members; empty
 *     where people's entries name all groups
 * @param label what names of people call the directory
 * @param life how long a session lasts at most
 * @param authorities file with certificates (PEM); empty for those that Java knows
 */
record LdapSettings(
    List<HostPort> servers,
    Secrecy secrecy,
    Optional<String> bindDn,
    String bindPassword,
    String people,
    String filter,
    List<String> ids,
    String groups,
    Optional<String> groupsBelow,
    String label,
    RoleMap roles,
    Duration life,
    Optional<String> authorities) {

  LdapSettings {
    servers = List.copyOf(servers);
    ids = List.copyOf(ids);
  }

  /** How a connection to a directory is encrypted. */
  enum Secrecy {
    /** From the beginning ({@code ldaps}). */
    TLS,
    /** Before anything is sent but the wish for it (StartTLS, RFC 4511, 4.14). */
    START_TLS,
    /** Not at all: to this very machine only. */
    NONE
  }

  /** Who vouches, as people are told. */
  String issuer() {
    return (secrecy == Secrecy.TLS ? "ldaps://" : "ldap://") + servers.getFirst();
  }

  /** What somebody of the directory is called here. */
  String known(String name) {
    return name + "~" + label;
  }

  /** Without the password. */
  @Override
  public String toString() {
    return "LdapSettings[" + issuer() + "]";
  }
}
