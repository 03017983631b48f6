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
 * Everybody who may sign in. Where the configuration names a password for the administrator, that
 * one goes before any stored person of the same name, and is there without a control database.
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

  /** Who signs in by a password and changes who may do what, as far as one may rely on them. */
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

  /** Whether without that one nobody would be left on whom one may rely. */
  public boolean relyOn(String name, Instant now) {
    Accounts others =
        new Accounts(
            byName.values().stream()
                .filter(each -> !each.name().equals(name))
                .collect(Collectors.toMap(Account::name, Function.identity())));
    return admins(now) == Admins.LASTING && others.admins(now) != Admins.LASTING;
  }

  /** How surely somebody can sign in by a password and change who may do what; the surest last. */
  public enum Admins {
    /** Nobody can. */
    NONE,
    /** Only by passwords that somebody gave, and that expire unless they are changed. */
    GIVEN,
    /** As long as one has such a password, time alone locks nobody out of the installation. */
    LASTING;

    /** Whether a change that makes them so takes away what there was before. */
    public boolean lessThan(Admins before) {
      return compareTo(before) < 0;
    }
  }
}
