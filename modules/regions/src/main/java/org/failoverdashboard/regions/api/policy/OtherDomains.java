package org.failoverdashboard.regions.api.policy;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** How a standby outside the primary's failure domain is promoted. */
public enum OtherDomains {
  AUTOMATIC,
  /** Only as the named target of a user's request. */
  MANUAL;

  /** Parses the name used in documents. Returns null for an unknown name. */
  public static @Nullable OtherDomains of(@Nullable String text) {
    return Arrays.stream(values()).filter(it -> it.word().equals(text)).findFirst().orElse(null);
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
