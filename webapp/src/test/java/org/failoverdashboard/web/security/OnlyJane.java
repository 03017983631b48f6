package org.failoverdashboard.web.security;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.IdentityResolver;

/** Everybody there is. */
class OnlyJane implements IdentityResolver {
  static final Identity JANE = Identity.user("jane", List.of(), false, 7);

  /** Another one ends all her sessions. */
  long stamp = JANE.stamp();

  @Override
  public Optional<Identity> byPassword(String name, String password) {
    return Optional.empty();
  }

  @Override
  public boolean hasPassword(String name) {
    return name.equals(JANE.name());
  }

  @Override
  public boolean isPasswordExpired(Identity identity) {
    return false;
  }

  @Override
  public Optional<Identity> byKey(String secret) {
    return Optional.empty();
  }

  @Override
  public Optional<Identity> current(String name, long tokenStamp) {
    return name.equals(JANE.name()) && tokenStamp == stamp ? Optional.of(JANE) : Optional.empty();
  }

  @Override
  public Optional<Identity> revalidate(Identity identity) {
    return current(identity.name(), identity.stamp());
  }

  @Override
  public void recordSignIn(String name) {}
}
