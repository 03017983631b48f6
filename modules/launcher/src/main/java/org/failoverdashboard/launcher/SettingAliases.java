package org.failoverdashboard.launcher;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.common.settings.Setting;

/** Accepts the standard names of settings that were first published under another name. */
final class SettingAliases {
  /** Maps each standard name to the original name, which the application reads. */
  private static final Map<String, String> ORIGINAL_NAMES =
      Setting.configurable().stream()
          .filter(setting -> !setting.standardName().equals(setting.variable()))
          .collect(Collectors.toMap(Setting::standardName, Setting::variable));

  private SettingAliases() {}

  static Set<String> standardNames() {
    return ORIGINAL_NAMES.keySet();
  }

  /**
   * Replaces standard names by the original ones. Call it for each source before merging, so that
   * the precedence of sources does not depend on the names they use.
   */
  static Map<String, String> resolve(Map<String, String> source) {
    Map<String, String> resolvedSettings = new HashMap<>(source);
    ORIGINAL_NAMES.forEach((standardName, originalName) -> {
      String standardValue = resolvedSettings.remove(standardName);
      if (standardValue == null) {
        return;
      }
      String originalValue = source.getOrDefault(originalName, "");
      if (originalValue.isBlank()) {
        resolvedSettings.put(originalName, standardValue);
      } else if (!standardValue.isBlank() && !standardValue.equals(originalValue)) {
        throw new LauncherException(
            "%s and %s are the same setting but have different values. Remove one of them."
                .formatted(standardName, originalName));
      }
    });
    return resolvedSettings;
  }
}
