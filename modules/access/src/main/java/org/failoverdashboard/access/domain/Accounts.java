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
public record Accounts(Map<String, Account> byName) {
  public static final Accounts NOBODY = new Accounts(Map.of());

  private static final Set<Role> CHANGES_ACCESS = Set.of(Role.ADMIN);

  public Accounts {
    byName = Map.copyOf(byName);
  }

  public static Accounts of(Collection<Account> stored, @Nullable Account configured) {
    Stream<Account> others =
        stored.stream()
            .filter(each -> configured == null || !each.name().equals(configured.name()));
    return new Accounts(
        Stream.concat(others, Stream.ofNullable(configured))
            .collect(Collectors.toMap(Account::name, Function.identity())));
  }

  /** These accounts and the configured one, which replaces what is stored under its name. */
  public Accounts with(@Nullable Account configured) {
    return of(byName.values(), configured);
  }

  public Optional<Account> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  public List<Account> sorted() {
    return byName.values().stream()
        .sorted((one, other) -> one.name().compareTo(other.name()))
        .toList();
  }

  /** Returns how reliably a local administrator can sign in. */
  public Admins admins(Instant now) {
    List<Account> admins =
        byName.values().stream()
            .filter(each -> each.issuer() == null && !each.disabled() && !each.expired(now))
            .filter(each -> each.identity().holdsAny(CHANGES_ACCESS, null))
            .toList();
    if (admins.isEmpty()) {
      return Admins.NONE;
    }
    return admins.stream().anyMatch(each -> each.passwordEndsAt() == null)
        ? Admins.LASTING
        : Admins.GIVEN;
  }

  /**
   * Returns whether this user is the last local administrator with a password that does not expire.
   */
  public boolean relyOn(String name, Instant now) {
    Accounts others =
        new Accounts(
            byName.values().stream()
                .filter(each -> !each.name().equals(name))
                .collect(Collectors.toMap(Account::name, Function.identity())));
    return admins(now) == Admins.LASTING && others.admins(now) != Admins.LASTING;
  }

  /** How reliably a local administrator can sign in, from least to most reliable. */
  public enum Admins {
    /** No local administrator can sign in. */
    NONE,
    /** All local administrators have temporary passwords. */
    GIVEN,
    /** At least one local administrator has a password that does not expire. */
    LASTING;

    /** Returns whether this state is less reliable than the previous one. */
    public boolean lessThan(Admins before) {
      return compareTo(before) < 0;
    }
  }
}
