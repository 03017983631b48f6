package org.failoverdashboard.core.readiness;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A server's own settings, without the overrides of sessions, roles and databases.
 *
 * @param settings by lower-case name; a missing one has its default value, or does not exist
 * @param unknown the names whose server-wide value could not be read
 * @param includesCustom whether the settings that no loaded library defines could be read
 */
public record ServerConfiguration(
    Map<String, SettingValue> settings, Set<String> unknown, boolean includesCustom) {
  public ServerConfiguration {
    settings = Map.copyOf(settings);
    unknown = Set.copyOf(unknown);
  }

  /**
   * Returns the value to compare with another server's; empty if there is none. The raw text of a
   * custom setting is not comparable with the value that a loaded library has parsed.
   */
  Optional<String> comparableValue(String name, SettingValue other) {
    SettingValue own = settings.get(name);
    if (own != null) {
      return own.custom() == other.custom() ? Optional.of(own.value()) : Optional.empty();
    }
    return unknown.contains(name) || (other.custom() && !includesCustom)
        ? Optional.empty()
        : Optional.of(other.defaultValue());
  }
}
