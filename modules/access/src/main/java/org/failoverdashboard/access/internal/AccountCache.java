package org.failoverdashboard.access.internal;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.IdentityResolver;
import org.failoverdashboard.access.domain.ApiKeyAccount;
import org.failoverdashboard.access.domain.UserAccount;
import org.failoverdashboard.access.domain.UserAccounts;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/** Caches the users and API keys of the control database and authenticates against them. */
final class AccountCache implements IdentityResolver {
  private static final System.Logger LOG = System.getLogger(AccountCache.class.getName());

  private final Supplier<UserAccounts> accountSource;
  private final PasswordMatcher passwords;
  private final ApiKeyCache keys;
  private final Supplier<List<ApiKeyAccount>> keySource;
  private final Consumer<String> signInListener;
  private final Predicate<UUID> sessionEnded;
  private final @Nullable UserAccount configuredAdmin;
  private final Time time;
  private volatile UserAccounts accounts;

  /**
   * @param accountSource reads the users; throws if the control database is unavailable
   * @param keySource reads the API keys; throws likewise
   * @param signInListener records a sign-in; may throw
   * @param sessionEnded tests whether a session was revoked
   * @param configuredAdmin the configured administrator, or null
   */
  AccountCache(
      Supplier<UserAccounts> accountSource,
      PasswordMatcher passwords,
      Supplier<List<ApiKeyAccount>> keySource,
      ApiKeyCache keys,
      Consumer<String> signInListener,
      Predicate<UUID> sessionEnded,
      @Nullable UserAccount configuredAdmin,
      Time time) {
    this.accountSource = accountSource;
    this.passwords = passwords;
    this.keySource = keySource;
    this.keys = keys;
    this.signInListener = signInListener;
    this.sessionEnded = sessionEnded;
    this.configuredAdmin = configuredAdmin;
    this.time = time;
    this.accounts = UserAccounts.EMPTY.with(configuredAdmin);
  }

  /**
   * Reloads the cache and keeps the old data on failure. Synchronized so that an older read cannot
   * overwrite a newer one.
   */
  synchronized void refresh() {
    try {
      accounts = accountSource.get();
      keys.replaceAll(keySource.get());
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot read users from the control database", e);
    }
  }

  UserAccounts accounts() {
    return accounts;
  }

  @Nullable UserAccount configuredAdmin() {
    return configuredAdmin;
  }

  @Override
  public Optional<Identity> byPassword(String name, String password) {
    Optional<UserAccount> account = findLocalAccount(name);
    boolean passwordMatches = passwords.verify(account, password);
    return account.filter(user -> passwordMatches && !user.disabled()).map(UserAccount::identity);
  }

  @Override
  public boolean hasPassword(String name) {
    return findLocalAccount(name).isPresent();
  }

  private Optional<UserAccount> findLocalAccount(String name) {
    return accounts
        .find(name.strip().toLowerCase(Locale.ROOT))
        .filter(user -> user.issuer() == null);
  }

  @Override
  public boolean isPasswordExpired(Identity identity) {
    return identity.isUser()
        && accounts.find(identity.name()).filter(user -> user.expired(time.now())).isPresent();
  }

  @Override
  public Optional<Identity> byKey(String secret) {
    return keys.authenticate(secret);
  }

  @Override
  public Optional<Identity> current(String name, long stamp) {
    return accounts
        .find(name)
        .filter(account -> !account.disabled() && account.stamp() == stamp)
        .map(UserAccount::identity);
  }

  @Override
  public Optional<Identity> revalidate(Identity identity) {
    return identity.isUser()
        ? current(identity.name(), identity.stamp()).filter(_ -> !isExpiredOrRevoked(identity))
        : keys.revalidate(identity);
  }

  private boolean isExpiredOrRevoked(Identity identity) {
    UUID sessionId = identity.session();
    return identity.expiredAt(time.now()) || (sessionId != null && sessionEnded.test(sessionId));
  }

  @Override
  public void recordSignIn(String name) {
    try {
      signInListener.accept(name);
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot store the sign-in time", e);
    }
  }
}
