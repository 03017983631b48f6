package org.failoverdashboard.access.internal;

import static org.assertj.core.api.Assertions.assertThat;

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
  private static final String NOBODYS = "hash that nobody has";

  private final List<UserAccount> stored = new ArrayList<>();
  private final List<String> compared = new ArrayList<>();
  private final Set<UUID> ended = new HashSet<>();
  private boolean away;

  @Test
  void onlyTheRightNameWithTheRightPasswordIsSomebody() {
    stored.add(account("jane", "one", false, 3));
    AccountCache accountCache = directory(null);

    assertThat(accountCache.byPassword("jane", "one")).map(Identity::name).contains("jane");
    assertThat(accountCache.byPassword(" JANE ", "one")).isPresent();
    assertThat(accountCache.byPassword("jane", "two")).isEmpty();
    assertThat(accountCache.byPassword("jane", "")).isEmpty();
    assertThat(accountCache.byPassword("joan", "one")).isEmpty();
  }

  @Test
  void aNameThatNobodyHasCostsAsMuchAsAWrongPassword() {
    stored.add(account("jane", "one", false, 0));
    AccountCache accountCache = directory(null);
    accountCache.byPassword("jane", "wrong");
    int ofWrong = compared.size();
    accountCache.byPassword("nobody", "wrong");

    assertThat(compared).hasSize(2 * ofWrong);
  }

  @Test
  void aWrongGuessAtTheConfiguredPasswordCostsAsMuchAsAnyOther() {
    PasswordHasher hasher = new PasswordHasher(new PasswordHashCost(1_000));
    UserAccount admin = ConfiguredAdmin.of("one password", new byte[32], hasher);

    assertThat(directory(admin).byPassword(admin.name(), "wrong")).isEmpty();

    assertThat(compared).containsExactly(admin.hash(), NOBODYS);
    assertThat(hasher.dummyHash()).startsWith("PBKDF2WithHmacSHA512:1000:");
    assertThat(hasher.matches("one password", admin.hash())).isTrue();
    assertThat(hasher.matches("one password", hasher.dummyHash())).isFalse();
  }

  @Test
  void aRightPasswordIsComparedOnceUntilItChanges() {
    stored.add(account("jane", "one", false, 0));
    AccountCache accountCache = directory(null);
    accountCache.byPassword("jane", "one");
    accountCache.byPassword("jane", "one");
    assertThat(compared).hasSize(1);

    stored.set(0, account("jane", "two", false, 1));
    accountCache.refresh();

    assertThat(accountCache.byPassword("jane", "one")).isEmpty();
  }

  @Test
  void whoIsDisabledOrSignedOutIsNobodyAnyMore() {
    stored.add(account("jane", "one", false, 3));
    AccountCache accountCache = directory(null);
    assertThat(accountCache.current("jane", 3)).isPresent();
    assertThat(accountCache.current("jane", 2)).isEmpty();
    Identity jane = accountCache.byPassword("jane", "one").orElseThrow();
    assertThat(accountCache.revalidate(jane)).isPresent();

    stored.set(0, account("jane", "one", true, 3));
    accountCache.refresh();

    assertThat(accountCache.current("jane", 3)).isEmpty();
    assertThat(accountCache.revalidate(jane)).isEmpty();
    assertThat(accountCache.byPassword("jane", "one")).isEmpty();
  }

  @Test
  void whoCameByATokenIsNobodyAnyMoreFromItsEndOn() {
    stored.add(account("jane", "one", false, 3));
    AccountCache accountCache = directory(null);
    Identity jane = accountCache.current("jane", 3).orElseThrow();
    Instant now = new SystemTime().now();

    assertThat(accountCache.revalidate(jane.withSession(session(1, now.plusSeconds(60)))))
        .isPresent();
    assertThat(accountCache.revalidate(jane.withSession(session(1, now)))).isEmpty();
  }

  @Test
  void whoseSessionWasEndedIsNobodyAnyMoreInThatOne() {
    stored.add(account("jane", "one", false, 3));
    AccountCache accountCache = directory(null);
    Identity jane = accountCache.current("jane", 3).orElseThrow();
    Instant later = new SystemTime().now().plusSeconds(60);

    ended.add(session(1, later).id());

    assertThat(accountCache.revalidate(jane.withSession(session(1, later)))).isEmpty();
    assertThat(accountCache.revalidate(jane.withSession(session(2, later)))).isPresent();
  }

  private static Session session(long id, Instant ends) {
    return new Session(new UUID(0, id), "jane", 3, ends);
  }

  @Test
  void whoIsConfiguredIsThereBeforeAndWithoutTheControlDatabase() {
    away = true;
    AccountCache accountCache = directory(account("admin", "configured", false, 0));
    assertThat(accountCache.byPassword("admin", "configured")).isPresent();

    away = false;
    stored.add(account("admin", "stored", false, 0));
    accountCache.refresh();

    assertThat(accountCache.byPassword("admin", "configured")).isPresent();
    assertThat(accountCache.byPassword("admin", "stored")).isEmpty();
  }

  @Test
  void anotherConfiguredPasswordEndsTheTokensOfTheOneBefore() {
    PasswordHasher hasher = new PasswordHasher(new PasswordHashCost(1_000));
    UserAccount before = ConfiguredAdmin.of("one password", new byte[32], hasher);
    UserAccount after = ConfiguredAdmin.of("two password", new byte[32], hasher);

    assertThat(directory(before).current("admin", before.stamp())).isPresent();
    assertThat(directory(after).current("admin", before.stamp())).isEmpty();
  }

  @Test
  void whatWasKnownStaysWhileTheControlDatabaseIsAway() {
    stored.add(account("jane", "one", false, 0));
    AccountCache accountCache = directory(null);
    away = true;
    accountCache.refresh();

    assertThat(accountCache.byPassword("jane", "one")).isPresent();
  }

  private AccountCache directory(@Nullable UserAccount configured) {
    AccountCache accountCache =
        new AccountCache(
            () -> {
              if (away) {
                throw new IllegalStateException("away");
              }
              return UserAccounts.of(stored, configured);
            },
            new PasswordMatcher(
                NOBODYS,
                (password, hash) -> {
                  compared.add(hash);
                  return hash.equals("hash of " + password);
                },
                new byte[32]),
            List::of,
            new ApiKeyCache(new SystemTime()),
            name -> {},
            ended::contains,
            configured,
            new SystemTime());
    accountCache.refresh();
    return accountCache;
  }

  @Test
  void whoIsVouchedForHasNoPassword() {
    UserAccount vouched =
        new UserAccount(
            "jane~company",
            "",
            List.of(RoleGrant.everywhere(Role.ADMIN)),
            false,
            false,
            false,
            "https://sso.example.com",
            1,
            null,
            null,
            null);
    stored.add(vouched);
    AccountCache accountCache = directory(null);

    assertThat(accountCache.byPassword("jane~company", "")).isEmpty();
    assertThat(accountCache.current("jane~company", 1)).isPresent();
    assertThat(accountCache.accounts().adminAvailability(new SystemTime().now()))
        .isEqualTo(AdminAvailability.NONE);
  }

  @Test
  void aPasswordThatWasGivenExpiresAndOneOfOnesOwnDoesNot() {
    Instant now = new SystemTime().now();
    stored.add(given("late", now.minusSeconds(1)));
    stored.add(given("early", now.plusSeconds(3600)));
    stored.add(account("jane", "one", false, 0));
    AccountCache accountCache = directory(null);

    assertThat(accountCache.byPassword("late", "one").map(accountCache::isPasswordExpired))
        .contains(true);
    assertThat(accountCache.byPassword("early", "one").map(accountCache::isPasswordExpired))
        .contains(false);
    assertThat(accountCache.byPassword("jane", "one").map(accountCache::isPasswordExpired))
        .contains(false);
  }

  private static UserAccount given(String name, @Nullable Instant ends) {
    return new UserAccount(
        name,
        "hash of one",
        List.of(RoleGrant.everywhere(Role.ADMIN)),
        true,
        false,
        false,
        null,
        0,
        ends,
        null,
        null);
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
