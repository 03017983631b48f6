package org.failoverdashboard.access.api;

import org.failoverdashboard.common.ControlDatabaseException;

/**
 * Registers users authenticated by an identity provider (OIDC or LDAP). Issuer and subject identify
 * a user.
 */
public interface ExternalUserService {
  /**
   * Creates or updates the user. The new permissions apply to all of the user's sessions within two
   * seconds. The name never changes after the first sign-in.
   *
   * @throws ControlDatabaseException if the control database is unavailable
   */
  RegistrationResult register(ExternalUser user);

  /**
   * Removes all permissions of a user and ends all their sessions. Does nothing for an unknown
   * user.
   *
   * @throws ControlDatabaseException if the control database is unavailable
   */
  void revokeAllPermissions(String issuer, String subject);

  /** The result of registering an external user. */
  public sealed interface RegistrationResult {
    /** The user may sign in. */
    record Admitted(Identity who) implements RegistrationResult {}

    /** An administrator has disabled the account. */
    record Disabled(String name) implements RegistrationResult {}

    /** Another account has this name. Reusing it would merge the audit trails of two users. */
    record NameTaken(String name) implements RegistrationResult {}
  }
}
