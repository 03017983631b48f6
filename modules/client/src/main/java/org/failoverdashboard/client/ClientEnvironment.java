package org.failoverdashboard.client;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * What a client command needs from its process.
 *
 * @param settings the environment variables and the settings file
 * @param localUrl the address of the instance on this host
 * @param localAdminPassword its admin password, if this user can read it
 */
public record ClientEnvironment(
    Map<String, String> settings,
    URI localUrl,
    Supplier<Optional<String>> localAdminPassword,
    Terminal terminal,
    Time time) {

  /** Returns an option's value, or else the setting's. */
  Optional<String> resolve(@Nullable String option, String setting) {
    return option != null
        ? Optional.of(option)
        : Optional.ofNullable(settings.get(setting)).filter(value -> !value.isBlank());
  }
}
