package org.failoverdashboard.regions.api.policy;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The policy's choice for a failure in which a failover may help but is not provably safe. */
public enum FailureResponse {
  /** Raise an alert and let an operator decide. */
  ALERT,
  /** Fail over automatically. */
  FAIL_OVER;

  /** Parses the name used in documents. Returns null for an unknown name. */
  public static @Nullable FailureResponse of(@Nullable String text) {
    return Arrays.stream(values()).filter(it -> it.word().equals(text)).findFirst().orElse(null);
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
