package org.failoverdashboard.access.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.access.domain.PasswordHashCost;
import org.failoverdashboard.access.domain.UserAccount;
import org.failoverdashboard.access.domain.UserAccounts;
import org.failoverdashboard.access.domain.UserAccounts.AdminAvailability;
import org.failoverdashboard.common.time.SystemTime;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AccountCacheTest {
  private static final String DUMMY_HASH = "hash of no account";

  private final List<UserAccount> storedAccounts = new ArrayList<>();
  private final List<String> comparedHashes = new ArrayList<>();
  private final Set<UUID> endedSessions = new HashSet<>();
  private boolean databaseDown;

  @Test
  void authenticatesOnlyCorrectNameAndPassword() {
    storedAccounts.add(account("jane", "one", false, 3));
    AccountCache accountCache = createCache(null);

    assertThat(accountCache.byPassword("jane", "one")).map(Identity::name).contains("jane");
    assertThat(accountCache.byPassword(" JANE ", "one")).isPresent();
    assertThat(accountCache.byPassword("jane", "two")).isEmpty();
    assertThat(accountCache.byPassword("jane", "")).isEmpty();
    assertThat(accountCache.byPassword("joan", "one")).isEmpty();
  }

  @Test
  void unknownUserNeedsAsManyHashComparisonsAsWrongPassword() {
    storedAccounts.add(account("jane", "one", false, 0));
    AccountCache accountCache = createCache(null);
    accountCache.byPassword("jane", "wrong");
    int wrongPasswordComparisons = comparedHashes.size();
    accountCache.byPassword("nobody", "wrong");

    assertThat(comparedHashes).hasSize(2 * wrongPasswordComparisons);
  }

  @Test
  void wrongConfiguredPasswordNeedsAsManyHashComparisonsAsOthers() {
    PasswordHasher hasher = new PasswordHasher(new PasswordHashCost(1_000));
    UserAccount admin = ConfiguredAdmin.createAccount("one password", new byte[32], hasher);

    assertThat(createCache(admin).byPassword(admin.name(), "wrong")).isEmpty();

    assertThat(comparedHashes).containsExactly(admin.hash(), DUMMY_HASH);
    assertThat(hasher.dummyHash()).startsWith("PBKDF2WithHmacSHA512:1000:");
    assertThat(hasher.matches("one password", admin.hash())).isTrue();
    assertThat(hasher.matches("one password", hasher.dummyHash())).isFalse();
  }

  @Test
  void cachesCorrectPasswordUntilItChanges() {
    storedAccounts.add(account("jane", "one", false, 0));
    AccountCache accountCache = createCache(null);
    accountCache.byPassword("jane", "one");
    accountCache.byPassword("jane", "one");
    assertThat(comparedHashes).hasSize(1);

    storedAccounts.set(0, account("jane", "two", false, 1));
    accountCache.refresh();

    assertThat(accountCache.byPassword("jane", "one")).isEmpty();
  }

  @Test
  void rejectsDisabledOrSignedOutUser() {
    storedAccounts.add(account("jane", "one", false, 3));
    AccountCache accountCache = createCache(null);
    assertThat(accountCache.current("jane", 3)).isPresent();
    assertThat(accountCache.current("jane", 2)).isEmpty();
    Identity jane = accountCache.byPassword("jane", "one").orElseThrow();
    assertThat(accountCache.revalidate(jane)).isPresent();

    storedAccounts.set(0, account("jane", "one", true, 3));
    accountCache.refresh();

    assertThat(accountCache.current("jane", 3)).isEmpty();
    assertThat(accountCache.revalidate(jane)).isEmpty();
    assertThat(accountCache.byPassword("jane", "one")).isEmpty();
  }

  @Test
  void rejectsIdentityAfterTokenExpires() {
    storedAccounts.add(account("jane", "one", false, 3));
    AccountCache accountCache = createCache(null);
    Identity jane = accountCache.current("jane", 3).orElseThrow();
    Instant now = new SystemTime().now();

    assertThat(accountCache.revalidate(jane.withSession(session(1, now.plusSeconds(60)))))
        .isPresent();
    assertThat(accountCache.revalidate(jane.withSession(session(1, now)))).isEmpty();
  }

  @Test
  void endingSessionInvalidatesOnlyThatSessionsIdentity() {
    storedAccounts.add(account("jane", "one", false, 3));
    AccountCache accountCache = createCache(null);
    Identity jane = accountCache.current("jane", 3).orElseThrow();
    Instant later = new SystemTime().now().plusSeconds(60);

    endedSessions.add(session(1, later).id());

    assertThat(accountCache.revalidate(jane.withSession(session(1, later)))).isEmpty();
    assertThat(accountCache.revalidate(jane.withSession(session(2, later)))).isPresent();
  }

  private static Session session(long id, Instant expiresAt) {
    return new Session(new UUID(0, id), "jane", 3, expiresAt);
  }

  @Test
  void configuredAdminWorksWithoutControlDatabase() {
    databaseDown = true;
    AccountCache accountCache = createCache(account("admin", "configured", false, 0));
    assertThat(accountCache.byPassword("admin", "configured")).isPresent();

    databaseDown = false;
    storedAccounts.add(account("admin", "stored", false, 0));
    accountCache.refresh();

    assertThat(accountCache.byPassword("admin", "configured")).isPresent();
    assertThat(accountCache.byPassword("admin", "stored")).isEmpty();
  }

  @Test
  void changingConfiguredPasswordInvalidatesTokens() {
    PasswordHasher hasher = new PasswordHasher(new PasswordHashCost(1_000));
    UserAccount before = ConfiguredAdmin.createAccount("one password", new byte[32], hasher);
    UserAccount after = ConfiguredAdmin.createAccount("two password", new byte[32], hasher);

    assertThat(createCache(before).current("admin", before.stamp())).isPresent();
    assertThat(createCache(after).current("admin", before.stamp())).isEmpty();
  }

  @Test
  void keepsCachedAccountsWhileControlDatabaseIsDown() {
    storedAccounts.add(account("jane", "one", false, 0));
    AccountCache accountCache = createCache(null);
    databaseDown = true;
    accountCache.refresh();

    assertThat(accountCache.byPassword("jane", "one")).isPresent();
  }

  private AccountCache createCache(@Nullable UserAccount configuredAdmin) {
    AccountCache accountCache =
        new AccountCache(
            () -> {
              if (databaseDown) {
                throw new IllegalStateException("away");
              }
              return UserAccounts.of(storedAccounts, configuredAdmin);
            },
            new PasswordMatcher(
                DUMMY_HASH,
                (password, hash) -> {
                  comparedHashes.add(hash);
                  return hash.equals("hash of " + password);
                },
                new byte[32]),
            List::of,
            new ApiKeyCache(new SystemTime()),
            name -> {},
            endedSessions::contains,
            configuredAdmin,
            new SystemTime());
    accountCache.refresh();
    return accountCache;
  }

  @Test
  void externalUserHasNoPassword() {
    UserAccount admin = with(account("jane~company", "", false, 1), UserAccount::hash, "");
    admin = with(admin, UserAccount::grants, List.of(RoleGrant.everywhere(Role.ADMIN)));
    storedAccounts.add(with(admin, UserAccount::issuer, "https://sso.example.com"));
    AccountCache accountCache = createCache(null);

    assertThat(accountCache.byPassword("jane~company", "")).isEmpty();
    assertThat(accountCache.current("jane~company", 1)).isPresent();
    assertThat(accountCache.accounts().adminAvailability(new SystemTime().now()))
        .isEqualTo(AdminAvailability.NONE);
  }

  @Test
  void onlyTemporaryPasswordsExpire() {
    Instant now = new SystemTime().now();
    storedAccounts.add(accountWithTemporaryPassword("late", now.minusSeconds(1)));
    storedAccounts.add(accountWithTemporaryPassword("early", now.plusSeconds(3600)));
    storedAccounts.add(account("jane", "one", false, 0));
    AccountCache accountCache = createCache(null);

    assertThat(accountCache.byPassword("late", "one").map(accountCache::isPasswordExpired))
        .contains(true);
    assertThat(accountCache.byPassword("early", "one").map(accountCache::isPasswordExpired))
        .contains(false);
    assertThat(accountCache.byPassword("jane", "one").map(accountCache::isPasswordExpired))
        .contains(false);
  }

  private static UserAccount accountWithTemporaryPassword(String name, Instant expiresAt) {
    UserAccount account = with(account(name, "one", false, 0), UserAccount::mustChange, true);
    return with(account, UserAccount::passwordEndsAt, expiresAt);
  }

  private static UserAccount account(String name, String password, boolean disabled, long stamp) {
    return new UserAccount(
        name,
        "hash of " + password,
        List.of(RoleGrant.everywhere(Role.VIEWER)),
        false,
        disabled,
        false,
        null,
        stamp,
        null,
        null,
        null);
  }
}
