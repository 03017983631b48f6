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
  void adminWithExpiringPasswordIsNotPermanent() {
    assertThat(adminAvailability(admin("first", null))).isEqualTo(AdminAvailability.LASTING);
    assertThat(adminAvailability(admin("second", SOON))).isEqualTo(AdminAvailability.GIVEN);
    assertThat(adminAvailability(admin("first", null), admin("second", SOON)))
        .isEqualTo(AdminAvailability.LASTING);
  }

  @Test
  void adminAvailabilityIgnoresDisabledExternalAndNonAdminUsers() {
    UserAccount first = admin("first", null);

    assertThat(adminAvailability()).isEqualTo(AdminAvailability.NONE);
    assertThat(adminAvailability(account("off", Role.ADMIN, true, null, null)))
        .isEqualTo(AdminAvailability.NONE);
    assertThat(adminAvailability(account("sso", Role.ADMIN, false, "https://sso", null)))
        .isEqualTo(AdminAvailability.NONE);
    assertThat(adminAvailability(account("vera", Role.VIEWER, false, null, null)))
        .isEqualTo(AdminAvailability.NONE);
    assertThat(UserAccounts.of(List.of(), first).adminAvailability(NOW))
        .isEqualTo(AdminAvailability.LASTING);
  }

  /** The first one goes only after the second has made the password their own. */
  @Test
  void firstAdminIsRemovableAfterSecondChangesPassword() {
    UserAccount first = admin("first", null);
    AdminAvailability twoAdmins = adminAvailability(first, admin("second", SOON));

    assertThat(adminAvailability(admin("second", SOON)).lessThan(twoAdmins)).isTrue();
    assertThat(adminAvailability(admin("second", null)).lessThan(twoAdmins)).isFalse();
  }

  /** Such as where the administrator of the configuration was taken out of it. */
  @Test
  void allowsChangesThatKeepAvailabilityWithoutPermanentAdmin() {
    UserAccount temporaryAdmin = admin("given", SOON);
    UserAccount other = admin("other", SOON);

    assertThat(adminAvailability(temporaryAdmin).lessThan(adminAvailability(temporaryAdmin, other)))
        .isFalse();
    assertThat(adminAvailability().lessThan(adminAvailability())).isFalse();
    assertThat(adminAvailability().lessThan(adminAvailability(temporaryAdmin))).isTrue();
  }

  @Test
  void adminWithExpiredPasswordIsNotAvailable() {
    UserAccount expired = admin("late", NOW);
    UserAccount temporaryAdmin = admin("given", SOON);

    assertThat(adminAvailability(expired)).isEqualTo(AdminAvailability.NONE);
    assertThat(adminAvailability(expired).lessThan(adminAvailability(expired, temporaryAdmin)))
        .isTrue();
  }

  /**
   * This matters when, for example, an externally authenticated user resets that admin's password.
   */
  @Test
  void identifiesLastAdminWithPermanentPassword() {
    UserAccount first = admin("first", null);
    UserAccount second = admin("second", null);
    UserAccount temporaryAdmin = admin("given", SOON);

    assertThat(isLastPermanentAdmin("first", first, temporaryAdmin)).isTrue();
    assertThat(isLastPermanentAdmin("given", first, temporaryAdmin)).isFalse();
    assertThat(isLastPermanentAdmin("first", first, second)).isFalse();
    assertThat(isLastPermanentAdmin("given", temporaryAdmin)).isFalse();
  }

  private static boolean isLastPermanentAdmin(String name, UserAccount... accounts) {
    return UserAccounts.of(List.of(accounts), null).isLastPermanentAdmin(name, NOW);
  }

  private static AdminAvailability adminAvailability(UserAccount... accounts) {
    return UserAccounts.of(List.of(accounts), null).adminAvailability(NOW);
  }

  private static UserAccount admin(String name, @Nullable Instant passwordExpiresAt) {
    return account(name, Role.ADMIN, false, null, passwordExpiresAt);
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
