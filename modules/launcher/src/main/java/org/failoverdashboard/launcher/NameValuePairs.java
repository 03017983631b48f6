package org.failoverdashboard.launcher;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Parses an option's comma-separated {@code NAME=VALUE} pairs. */
public final class NameValuePairs {
  private NameValuePairs() {}

  public static Map<String, String> parse(String option, @Nullable String text) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String pair : Objects.requireNonNullElse(text, "").split(",", -1)) {
      int separatorIndex = pair.indexOf('=');
      if (separatorIndex > 0) {
        pairs.put(
            pair.substring(0, separatorIndex).strip(), pair.substring(separatorIndex + 1).strip());
      } else if (!pair.isBlank()) {
        throw new LauncherException(option + " needs NAME=VALUE, separated by commas, not " + pair);
      }
    }
    return pairs;
  }
}
