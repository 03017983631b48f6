package org.failoverdashboard.access.domain;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.access.api.Role;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of all user accounts. The configured administrator replaces a stored user of the
 * same name and is available without the control database.
 */
public record UserAccounts(Map<String, UserAccount> byName) {
  public static final UserAccounts EMPTY = new UserAccounts(Map.of());

  private static final Set<Role> ACCESS_ADMIN_ROLES = Set.of(Role.ADMIN);

  public UserAccounts {
    byName = Map.copyOf(byName);
  }

  public static UserAccounts of(
      Collection<UserAccount> storedAccounts, @Nullable UserAccount configuredAdmin) {
    Map<String, UserAccount> accountsByName = new HashMap<>();
    storedAccounts.forEach(account -> accountsByName.put(account.name(), account));
    if (configuredAdmin != null) {
      accountsByName.put(configuredAdmin.name(), configuredAdmin);
    }
    return new UserAccounts(accountsByName);
  }

  /** These accounts and the configured one, which replaces what is stored under its name. */
  public UserAccounts with(@Nullable UserAccount configuredAdmin) {
    return of(byName.values(), configuredAdmin);
  }

  public Optional<UserAccount> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  public List<UserAccount> sorted() {
    return byName.values().stream().sorted(Comparator.comparing(UserAccount::name)).toList();
  }

  /** Returns how reliably a local administrator can sign in. */
  public AdminAvailability adminAvailability(Instant now) {
    List<UserAccount> admins =
        byName.values().stream()
            .filter(
                account -> account.issuer() == null && !account.disabled() && !account.expired(now))
            .filter(account -> account.identity().holdsAny(ACCESS_ADMIN_ROLES, null))
            .toList();
    if (admins.isEmpty()) {
      return AdminAvailability.NONE;
    }
    return admins.stream().anyMatch(account -> account.passwordEndsAt() == null)
        ? AdminAvailability.LASTING
        : AdminAvailability.GIVEN;
  }

  /**
   * Returns whether this user is the last local administrator with a password that does not expire.
   */
  public boolean isLastPermanentAdmin(String name, Instant now) {
    List<UserAccount> otherAccounts =
        byName.values().stream().filter(account -> !account.name().equals(name)).toList();
    return adminAvailability(now) == AdminAvailability.LASTING
        && of(otherAccounts, null).adminAvailability(now) != AdminAvailability.LASTING;
  }

  /** How reliably a local administrator can sign in, from least to most reliable. */
  public enum AdminAvailability {
    /** No local administrator can sign in. */
    NONE,
    /** All local administrators have temporary passwords. */
    GIVEN,
    /** At least one local administrator has a password that does not expire. */
    LASTING;

    /** Returns whether this state is less reliable than the previous one. */
    public boolean lessThan(AdminAvailability before) {
      return compareTo(before) < 0;
    }
  }
}
