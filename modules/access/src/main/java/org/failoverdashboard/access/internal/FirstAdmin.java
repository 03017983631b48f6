package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.lang.System.Logger.Level;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import org.failoverdashboard.access.api.Grant;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;

/**
 * Creates the initial administrator if no password is configured and no user exists. The password
 * is logged once and must be changed at the first sign-in. It does not expire, because no other
 * user could reset it.
 */
@Dependent
final class FirstAdmin {
  static final String NAME = "admin";

  private static final System.Logger LOG = System.getLogger(FirstAdmin.class.getName());
  private static final int PASSWORD_BYTES = 15;

  private final PeopleStore store;
  private final PasswordHasher hasher;
  private final Ids ids;
  private final Time time;

  @Inject
  FirstAdmin(PeopleStore store, PasswordHasher hasher, Ids ids, Time time) {
    this.store = store;
    this.hasher = hasher;
    this.ids = ids;
    this.time = time;
  }

  void makeWhereNobodyIs() {
    byte[] bytes = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(bytes);
    String password = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    boolean made =
        store.createFirst(
            new PersonEntity(
                ids.next(),
                NAME,
                hasher.hash(password),
                List.of(Grant.everywhere(Role.ADMIN)),
                time.now()));
    if (made) {
      LOG.log(
          Level.WARNING,
          "The first administrator: sign in as {0} with {1} and choose a new password."
              + " This message is logged only once.",
          NAME,
          password);
    }
  }
}
