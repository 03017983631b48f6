package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.lang.System.Logger.Level;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;

/**
 * Creates the initial administrator if no password is configured and no user exists. The password
 * is logged once and must be changed at the first sign-in. It does not expire, because no other
 * user could reset it.
 */
@Dependent
final class InitialAdminCreator {
  static final String NAME = "admin";

  private static final System.Logger LOG = System.getLogger(InitialAdminCreator.class.getName());
  private static final int PASSWORD_BYTES = 15;

  private final UserStore store;
  private final PasswordHasher hasher;
  private final IdGenerator idGenerator;
  private final Time time;

  @Inject
  InitialAdminCreator(UserStore store, PasswordHasher hasher, IdGenerator idGenerator, Time time) {
    this.store = store;
    this.hasher = hasher;
    this.idGenerator = idGenerator;
    this.time = time;
  }

  void createIfNoUserExists() {
    byte[] bytes = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(bytes);
    String password = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    boolean adminCreated =
        store.createFirstUser(
            new UserEntity(
                idGenerator.next(),
                NAME,
                hasher.hash(password),
                List.of(RoleGrant.everywhere(Role.ADMIN)),
                time.now()));
    if (adminCreated) {
      LOG.log(
          Level.WARNING,
          "The first administrator: sign in as {0} with {1} and choose a new password."
              + " This message is logged only once.",
          NAME,
          password);
    }
  }
}
