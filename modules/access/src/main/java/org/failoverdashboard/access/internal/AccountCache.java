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

  private final Supplier<UserAccounts> source;
  private final PasswordMatcher passwords;
  private final ApiKeyCache keys;
  private final Supplier<List<ApiKeyAccount>> keySource;
  private final Consumer<String> noted;
  private final Predicate<UUID> ended;
  private final @Nullable UserAccount configured;
  private final Time time;
  private volatile UserAccounts accounts;

  /**
   * @param source reads the users; throws if the control database is unavailable
   * @param keySource reads the API keys; throws likewise
   * @param noted records a sign-in; may throw
   * @param ended tests whether a session was revoked
   * @param configured the configured administrator, or null
   */
  AccountCache(
      Supplier<UserAccounts> source,
      PasswordMatcher passwords,
      Supplier<List<ApiKeyAccount>> keySource,
      ApiKeyCache keys,
      Consumer<String> noted,
      Predicate<UUID> ended,
      @Nullable UserAccount configured,
      Time time) {
    this.source = source;
    this.passwords = passwords;
    this.keySource = keySource;
    this.keys = keys;
    this.noted = noted;
    this.ended = ended;
    this.configured = configured;
    this.time = time;
    this.accounts = UserAccounts.EMPTY.with(configured);
  }

  /**
   * Reloads the cache and keeps the old data on failure. Synchronized so that an older read cannot
   * overwrite a newer one.
   */
  synchronized void refresh() {
    try {
      accounts = source.get();
      keys.replaceAll(keySource.get());
    } catch (RuntimeException away) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot read users from the control database", away);
    }
  }

  UserAccounts accounts() {
    return accounts;
  }

  @Nullable UserAccount configured() {
    return configured;
  }

  @Override
  public Optional<Identity> byPassword(String name, String password) {
    Optional<UserAccount> account = withPassword(name);
    boolean right = passwords.verify(account, password);
    return account.filter(found -> right && !found.disabled()).map(UserAccount::identity);
  }

  @Override
  public boolean hasPassword(String name) {
    return withPassword(name).isPresent();
  }

  private Optional<UserAccount> withPassword(String name) {
    return accounts
        .find(name.strip().toLowerCase(Locale.ROOT))
        .filter(found -> found.issuer() == null);
  }

  @Override
  public boolean isPasswordExpired(Identity who) {
    return who.isPerson()
        && accounts.find(who.name()).filter(found -> found.expired(time.now())).isPresent();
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
  public Optional<Identity> revalidate(Identity who) {
    return who.isPerson()
        ? current(who.name(), who.stamp()).filter(_ -> !over(who))
        : keys.revalidate(who);
  }

  private boolean over(Identity who) {
    UUID session = who.session();
    return who.expiredAt(time.now()) || (session != null && ended.test(session));
  }

  @Override
  public void recordSignIn(String name) {
    try {
      noted.accept(name);
    } catch (RuntimeException away) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot store the sign-in time", away);
    }
  }
}
