package org.failoverdashboard.access.domain;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.access.api.Role;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of all user accounts. The configured administrator replaces a stored user of the
 * same name and is available without the control database.
 */
public record UserAccounts(Map<String, UserAccount> byName) {
  public static final UserAccounts EMPTY = new UserAccounts(Map.of());

  private static final Set<Role> CHANGES_ACCESS = Set.of(Role.ADMIN);

  public UserAccounts {
    byName = Map.copyOf(byName);
  }

  public static UserAccounts of(Collection<UserAccount> stored, @Nullable UserAccount configured) {
    Stream<UserAccount> others =
        stored.stream()
            .filter(each -> configured == null || !each.name().equals(configured.name()));
    return new UserAccounts(
        Stream.concat(others, Stream.ofNullable(configured))
            .collect(Collectors.toMap(UserAccount::name, Function.identity())));
  }

  /** These accounts and the configured one, which replaces what is stored under its name. */
  public UserAccounts with(@Nullable UserAccount configured) {
    return of(byName.values(), configured);
  }

  public Optional<UserAccount> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  public List<UserAccount> sorted() {
    return byName.values().stream()
        .sorted((one, other) -> one.name().compareTo(other.name()))
        .toList();
  }

  /** Returns how reliably a local administrator can sign in. */
  public AdminAvailability adminAvailability(Instant now) {
    List<UserAccount> admins =
        byName.values().stream()
            .filter(each -> each.issuer() == null && !each.disabled() && !each.expired(now))
            .filter(each -> each.identity().holdsAny(CHANGES_ACCESS, null))
            .toList();
    if (admins.isEmpty()) {
      return AdminAvailability.NONE;
    }
    return admins.stream().anyMatch(each -> each.passwordEndsAt() == null)
        ? AdminAvailability.LASTING
        : AdminAvailability.GIVEN;
  }

  /**
   * Returns whether this user is the last local administrator with a password that does not expire.
   */
  public boolean isLastPermanentAdmin(String name, Instant now) {
    UserAccounts others =
        new UserAccounts(
            byName.values().stream()
                .filter(each -> !each.name().equals(name))
                .collect(Collectors.toMap(UserAccount::name, Function.identity())));
    return adminAvailability(now) == AdminAvailability.LASTING
        && others.adminAvailability(now) != AdminAvailability.LASTING;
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
