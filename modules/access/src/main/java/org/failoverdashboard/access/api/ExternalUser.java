package org.failoverdashboard.access.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A user authenticated by an OpenID provider or an LDAP directory.
 *
 * @param issuer the identity provider's address
 * @param subject the user's permanent id at the issuer
 * @param formerSubject the id that earlier releases stored for an LDAP user; otherwise null
 * @param name the username; never one that a local user can have
 * @param grants the current permissions; not empty
 */
public record ExternalUser(
    String issuer,
    String subject,
    @Nullable String formerSubject,
    String name,
    List<RoleGrant> grants) {
  public ExternalUser {
    grants = List.copyOf(grants);
  }

  /** Creates a user without a former subject. */
  public ExternalUser(String issuer, String subject, String name, List<RoleGrant> grants) {
    this(issuer, subject, null, name, grants);
  }
}
