package org.failoverdashboard.regions.api.policy;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What the primary does while no standby meets the {@link SynchronousGoal}. */
public enum NoStandbyAction {
  /** Commits wait until an eligible standby returns. */
  BLOCK,
  /** Commits wait for a standby in the same region, or for none if none is available. */
  CONTINUE;

  /** Parses the name used in documents. Returns null for an unknown name. */
  public static @Nullable NoStandbyAction of(@Nullable String text) {
    return Arrays.stream(values()).filter(it -> it.word().equals(text)).findFirst().orElse(null);
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
