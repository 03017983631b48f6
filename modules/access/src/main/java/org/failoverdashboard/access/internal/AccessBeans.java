package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Singleton;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import org.failoverdashboard.access.api.IdentityResolver;
import org.failoverdashboard.access.api.SessionService;
import org.failoverdashboard.access.domain.PasswordHashCost;
import org.failoverdashboard.access.domain.SessionIdleTimeout;
import org.failoverdashboard.access.domain.TemporaryPasswordPolicy;
import org.failoverdashboard.access.domain.UserAccount;
import org.failoverdashboard.access.domain.UserAccounts;
import org.failoverdashboard.common.ControlDatabase.ControlDatabaseReady;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.Time;

/** CDI producers and startup checks for user accounts. */
@ApplicationScoped
class AccessBeans {
  private static final System.Logger LOG = System.getLogger(AccessBeans.class.getName());
  private static final int KEY_BYTES = 32;

  @Produces
  @Singleton
  PasswordHashCost hashCost(@Setting.Value(Setting.PASSWORD_ITERATIONS) int iterations) {
    return new PasswordHashCost(iterations);
  }

  @Produces
  @Singleton
  TemporaryPasswordPolicy temporaryPasswordPolicy(
      @Setting.Value(Setting.TEMPORARY_PASSWORD_LIFETIME) Duration lifetime) {
    return new TemporaryPasswordPolicy(lifetime);
  }

  @Produces
  @Singleton
  @Typed({AccountCache.class, IdentityResolver.class})
  AccountCache accountCache(
      @Setting.Value(Setting.ADMIN_PASSWORD) Optional<String> password,
      @Setting.Value(Setting.SECRET_KEY) Optional<String> secretKey,
      UserStore store,
      ApiKeyStore keyStore,
      ApiKeyCache keys,
      PasswordHasher hasher,
      SessionService sessionService,
      Time time) {
    byte[] randomBytes = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(randomBytes);
    // Without a secret key no token outlives the process anyway.
    byte[] secret =
        secretKey.map(text -> Base64.getDecoder().decode(text.strip())).orElse(randomBytes);
    UserAccount configuredAdmin =
        password
            .filter(value -> !value.isEmpty())
            .map(value -> ConfiguredAdmin.createAccount(value, secret, hasher))
            .orElse(null);
    return new AccountCache(
        () -> UserAccounts.of(store.findAll(), configuredAdmin),
        new PasswordMatcher(hasher.dummyHash(), hasher::matches, randomBytes),
        keyStore::findAll,
        keys,
        name -> store.updateDetails(name, user -> user.recordSignIn(time.now())),
        sessionService::isRevoked,
        configuredAdmin,
        time);
  }

  /** Reads the settings eagerly, so that an invalid one is reported at startup. */
  void onStartup(
      @Observes Startup startup,
      TemporaryPasswordPolicy passwordPolicy,
      SessionIdleTimeout idle,
      PasswordHashCost cost) {
    LOG.log(
        System.Logger.Level.DEBUG,
        "Temporary passwords expire after {0}, idle sessions after {1}",
        passwordPolicy.life(),
        idle.length());
    if (cost.isCheap()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "New passwords are hashed with only {0} iterations, so stolen hashes are"
              + " easier to crack. Set FAILOVER_PASSWORD_ITERATIONS to at least {1}.",
          Integer.toString(cost.iterations()),
          Integer.toString(PasswordHashCost.RECOMMENDED_ITERATIONS));
    }
  }

  void onDatabaseReady(
      @Observes ControlDatabaseReady ready, AccountCache accountCache, InitialAdminCreator first) {
    if (accountCache.configuredAdmin() == null) {
      first.createIfNoUserExists();
    }
    accountCache.refresh();
  }
}
