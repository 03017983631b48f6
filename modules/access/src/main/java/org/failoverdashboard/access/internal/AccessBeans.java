package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Singleton;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.failoverdashboard.access.api.Identities;
import org.failoverdashboard.access.api.Sessions;
import org.failoverdashboard.access.domain.Account;
import org.failoverdashboard.access.domain.Accounts;
import org.failoverdashboard.access.domain.HashCost;
import org.failoverdashboard.access.domain.IdleLimit;
import org.failoverdashboard.access.domain.TemporaryPasswords;
import org.failoverdashboard.regions.api.ControlDatabase.ControlDatabaseReady;
import org.failoverdashboard.regions.api.time.Time;

/** CDI producers and startup checks for user accounts. */
@ApplicationScoped
class AccessBeans {
  private static final System.Logger LOG = System.getLogger(AccessBeans.class.getName());
  private static final int KEY_BYTES = 32;

  @Produces
  @Singleton
  HashCost hashCost(@ConfigProperty(name = "failover.password.iterations") Optional<String> text) {
    return HashCost.of(text);
  }

  @Produces
  @Singleton
  TemporaryPasswords given(
      @ConfigProperty(name = "failover.given.password.life") Optional<String> text) {
    return TemporaryPasswords.of(text);
  }

  @Produces
  @Singleton
  @Typed({Directory.class, Identities.class})
  Directory directory(
      @ConfigProperty(name = "failover.admin.password") Optional<String> password,
      @ConfigProperty(name = "failover.secret.key") Optional<String> secretKey,
      PeopleStore store,
      KeyStore keyStore,
      KeyRing keys,
      PasswordHasher hasher,
      Sessions sessions,
      Time time) {
    byte[] random = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(random);
    // Without a secret key no token outlives the process anyway.
    byte[] secret = secretKey.map(text -> Base64.getDecoder().decode(text.strip())).orElse(random);
    Account configured =
        password
            .filter(given -> !given.isEmpty())
            .map(given -> ConfiguredAdmin.of(given, secret, hasher))
            .orElse(null);
    return new Directory(
        () -> Accounts.of(store.all(), configured),
        new PasswordMatcher(hasher.nobodys(), hasher::matches, random),
        keyStore::all,
        keys,
        name -> store.note(name, person -> person.signedIn(time.now())),
        sessions::ended,
        configured,
        time);
  }

  /** Reads the settings eagerly, so that an invalid one is reported at startup. */
  void started(@Observes Startup startup, TemporaryPasswords given, IdleLimit idle, HashCost cost) {
    LOG.log(
        System.Logger.Level.DEBUG,
        "Temporary passwords expire after {0}, idle sessions after {1}",
        given.life(),
        idle.length());
    if (cost.isCheap()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "New passwords are hashed with only {0} iterations, so stolen hashes are"
              + " easier to crack. Set FAILOVER_PASSWORD_ITERATIONS to at least {1}.",
          Integer.toString(cost.iterations()),
          Integer.toString(HashCost.RECOMMENDED));
    }
  }

  void ready(@Observes ControlDatabaseReady ready, Directory directory, FirstAdmin first) {
    if (directory.configured() == null) {
      first.makeWhereNobodyIs();
    }
    directory.refresh();
  }
}
