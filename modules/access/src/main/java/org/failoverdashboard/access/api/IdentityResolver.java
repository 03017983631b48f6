package org.failoverdashboard.access.api;

import java.util.Optional;

/**
 * Resolves credentials to identities with their current permissions. It works from memory, so
 * authentication continues while the control database is unavailable.
 */
public interface IdentityResolver {
  /** Checks a password. An unknown name takes as long as a wrong password. */
  Optional<Identity> byPassword(String name, String password);

  /** Returns whether a local user has this name. */
  boolean hasPassword(String name);

  /** Returns whether the user's temporary password has expired. */
  boolean isPasswordExpired(Identity identity);

  /** Returns the identity of an API key, or empty if the key is unknown, expired or revoked. */
  Optional<Identity> byKey(String secret);

  /**
   * Returns a token's user with current permissions, or empty if the user has since been disabled,
   * deleted or signed out.
   */
  Optional<Identity> current(String name, long stamp);

  /**
   * Returns the identity with current permissions, or empty if its account, session or key is no
   * longer valid.
   */
  Optional<Identity> revalidate(Identity identity);

  /** Records the time of a sign-in. A storage failure is ignored. */
  void recordSignIn(String name);
}
