package org.failoverdashboard.launcher;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Accepts the standard names of settings that were first published under another name. */
final class SettingAliases {
  /** Maps each standard name to the original name, which the application reads. */
  private static final Map<String, String> ORIGINALS =
      Map.of(
          "FAILOVER_INSTANCE", "FAILOVER_OBSERVER",
          "FAILOVER_INSTANCE_REGION", "FAILOVER_OBSERVER_REGION",
          "FAILOVER_LDAP_USERS", "FAILOVER_LDAP_PEOPLE",
          "FAILOVER_LIMITS_WEBSOCKETS_PER_USER", "FAILOVER_LIMITS_WEBSOCKETS_PER_PERSON",
          "FAILOVER_TEMPORARY_PASSWORD_LIFETIME", "FAILOVER_GIVEN_PASSWORD_LIFE");

  private SettingAliases() {}

  static Set<String> standardNames() {
    return ORIGINALS.keySet();
  }

  /** Returns a sentence with the setting's standard name, or an empty string if it has no alias. */
  static String hint(String original) {
    return ORIGINALS.entrySet().stream()
        .filter(alias -> alias.getValue().equals(original))
        .map(alias -> " This setting is also named " + alias.getKey() + ".")
        .findFirst()
        .orElse("");
  }

  /**
   * Replaces standard names by the original ones. Call it for each source before merging, so that
   * the precedence of sources does not depend on the names they use.
   */
  static Map<String, String> resolve(Map<String, String> source) {
    Map<String, String> resolved = new HashMap<>(source);
    ORIGINALS.forEach((standard, original) -> {
      String value = resolved.remove(standard);
      if (value == null) {
        return;
      }
      String other = source.getOrDefault(original, "");
      if (other.isBlank()) {
        resolved.put(original, value);
      } else if (!value.isBlank() && !value.equals(other)) {
        throw new LauncherException(
            "%s and %s are the same setting but have different values. Remove one of them."
                .formatted(standard, original));
      }
    });
    return resolved;
  }
}
