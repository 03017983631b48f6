package org.failoverdashboard.access.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.access.api.Grant;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.domain.Accounts.Admins;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AccountsTest {
  private static final Instant NOW = Instant.parse("2026-12-07T11:00:00Z");
  private static final Instant SOON = Instant.parse("2026-12-07T12:00:00Z");

  @Test
  void anAdministratorWhosePasswordEndsIsNotOneToRelyOn() {
    assertThat(admins(admin("first", null))).isEqualTo(Admins.LASTING);
    assertThat(admins(admin("second", SOON))).isEqualTo(Admins.GIVEN);
    assertThat(admins(admin("first", null), admin("second", SOON))).isEqualTo(Admins.LASTING);
  }

  @Test
  void whoIsDisabledComesFromElsewhereOrMayLessIsNone() {
    Account first = admin("first", null);

    assertThat(admins()).isEqualTo(Admins.NONE);
    assertThat(admins(account("off", Role.ADMIN, true, null, null))).isEqualTo(Admins.NONE);
    assertThat(admins(account("sso", Role.ADMIN, false, "https://sso", null)))
        .isEqualTo(Admins.NONE);
    assertThat(admins(account("vera", Role.VIEWER, false, null, null))).isEqualTo(Admins.NONE);
    assertThat(Accounts.of(List.of(), first).admins(NOW)).isEqualTo(Admins.LASTING);
  }

  /** The first one goes only after the second has made the password their own. */
  @Test
  void theFirstGivesWayToASecondWhoChangedThePassword() {
    Account first = admin("first", null);
    Admins both = admins(first, admin("second", SOON));

    assertThat(admins(admin("second", SOON)).lessThan(both)).isTrue();
    assertThat(admins(admin("second", null)).lessThan(both)).isFalse();
  }

  /** Such as where the administrator of the configuration was taken out of it. */
  @Test
  void whereThereIsNobodyToRelyOnNothingElseIsHeldBack() {
    Account given = admin("given", SOON);
    Account other = admin("other", SOON);

    assertThat(admins(given).lessThan(admins(given, other))).isFalse();
    assertThat(admins().lessThan(admins())).isFalse();
    assertThat(admins().lessThan(admins(given))).isTrue();
  }

  @Test
  void whosePasswordHasExpiredIsNobodyToLeaveAlone() {
    Account expired = admin("late", NOW);
    Account given = admin("given", SOON);

    assertThat(admins(expired)).isEqualTo(Admins.NONE);
    assertThat(admins(expired).lessThan(admins(expired, given))).isTrue();
  }

  /** Such as when somebody who comes from elsewhere gives the last one another password. */
  @Test
  void theLastOneWithALastingPasswordIsReliedOn() {
    Account first = admin("first", null);
    Account second = admin("second", null);
    Account given = admin("given", SOON);

    assertThat(Accounts.of(List.of(first, given), null).relyOn("first", NOW)).isTrue();
    assertThat(Accounts.of(List.of(first, given), null).relyOn("given", NOW)).isFalse();
    assertThat(Accounts.of(List.of(first, second), null).relyOn("first", NOW)).isFalse();
    assertThat(Accounts.of(List.of(given), null).relyOn("given", NOW)).isFalse();
  }

  private static Admins admins(Account... stored) {
    return Accounts.of(List.of(stored), null).admins(NOW);
  }

  private static Account admin(String name, @Nullable Instant ends) {
    return account(name, Role.ADMIN, false, null, ends);
  }

  private static Account account(
      String name,
      Role role,
      boolean disabled,
      @Nullable String issuer,
      @Nullable Instant passwordEndsAt) {
    return new Account(
        name,
        "hash",
        List.of(Grant.everywhere(role)),
        passwordEndsAt != null,
        disabled,
        false,
        issuer,
        0,
        passwordEndsAt,
        null,
        null);
  }
}
