package org.failoverdashboard.access.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to create or update a user.
 *
 * @param name the name of a new user; cannot be changed
 * @param password a temporary password; null keeps the current one
 * @param grants {@code viewer}, {@code operator:orders}, ...; null keeps the current ones
 * @param disabled null keeps the current state
 */
public record UserForm(
    @Nullable String name,
    @Nullable String password,
    @Nullable List<@Nullable String> grants,
    @Nullable Boolean disabled) {

  /** Without the password. */
  @Override
  public String toString() {
    return "UserForm[name=" + name + "]";
  }
}
