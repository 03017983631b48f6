package org.failoverdashboard.access.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.domain.UserAccounts.AdminAvailability;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UserAccountsTest {
  private static final Instant NOW = Instant.parse("2026-12-07T11:00:00Z");
  private static final Instant SOON = Instant.parse("2026-12-07T12:00:00Z");

  @Test
  void anAdministratorWhosePasswordEndsIsNotOneToRelyOn() {
    assertThat(admins(admin("first", null))).isEqualTo(AdminAvailability.LASTING);
    assertThat(admins(admin("second", SOON))).isEqualTo(AdminAvailability.GIVEN);
    assertThat(admins(admin("first", null), admin("second", SOON)))
        .isEqualTo(AdminAvailability.LASTING);
  }

  @Test
  void whoIsDisabledComesFromElsewhereOrMayLessIsNone() {
    UserAccount first = admin("first", null);

    assertThat(admins()).isEqualTo(AdminAvailability.NONE);
    assertThat(admins(account("off", Role.ADMIN, true, null, null)))
        .isEqualTo(AdminAvailability.NONE);
    assertThat(admins(account("sso", Role.ADMIN, false, "https://sso", null)))
        .isEqualTo(AdminAvailability.NONE);
    assertThat(admins(account("vera", Role.VIEWER, false, null, null)))
        .isEqualTo(AdminAvailability.NONE);
    assertThat(UserAccounts.of(List.of(), first).adminAvailability(NOW))
        .isEqualTo(AdminAvailability.LASTING);
  }

  /** The first one goes only after the second has made the password their own. */
  @Test
  void theFirstGivesWayToASecondWhoChangedThePassword() {
    UserAccount first = admin("first", null);
    AdminAvailability both = admins(first, admin("second", SOON));

    assertThat(admins(admin("second", SOON)).lessThan(both)).isTrue();
    assertThat(admins(admin("second", null)).lessThan(both)).isFalse();
  }

  /** Such as where the administrator of the configuration was taken out of it. */
  @Test
  void whereThereIsNobodyToRelyOnNothingElseIsHeldBack() {
    UserAccount given = admin("given", SOON);
    UserAccount other = admin("other", SOON);

    assertThat(admins(given).lessThan(admins(given, other))).isFalse();
    assertThat(admins().lessThan(admins())).isFalse();
    assertThat(admins().lessThan(admins(given))).isTrue();
  }

  @Test
  void whosePasswordHasExpiredIsNobodyToLeaveAlone() {
    UserAccount expired = admin("late", NOW);
    UserAccount given = admin("given", SOON);

    assertThat(admins(expired)).isEqualTo(AdminAvailability.NONE);
    assertThat(admins(expired).lessThan(admins(expired, given))).isTrue();
  }

  /** Such as when somebody who comes from elsewhere gives the last one another password. */
  @Test
  void theLastOneWithALastingPasswordIsReliedOn() {
    UserAccount first = admin("first", null);
    UserAccount second = admin("second", null);
    UserAccount given = admin("given", SOON);

    assertThat(UserAccounts.of(List.of(first, given), null).isLastPermanentAdmin("first", NOW))
        .isTrue();
    assertThat(UserAccounts.of(List.of(first, given), null).isLastPermanentAdmin("given", NOW))
        .isFalse();
    assertThat(UserAccounts.of(List.of(first, second), null).isLastPermanentAdmin("first", NOW))
        .isFalse();
    assertThat(UserAccounts.of(List.of(given), null).isLastPermanentAdmin("given", NOW)).isFalse();
  }

  private static AdminAvailability admins(UserAccount... stored) {
    return UserAccounts.of(List.of(stored), null).adminAvailability(NOW);
  }

  private static UserAccount admin(String name, @Nullable Instant ends) {
    return account(name, Role.ADMIN, false, null, ends);
  }

  private static UserAccount account(
      String name,
      Role role,
      boolean disabled,
      @Nullable String issuer,
      @Nullable Instant passwordEndsAt) {
    return new UserAccount(
        name,
        "hash",
        List.of(RoleGrant.everywhere(role)),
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
