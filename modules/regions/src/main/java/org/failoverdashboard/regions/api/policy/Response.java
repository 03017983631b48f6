package org.failoverdashboard.regions.api.policy;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What a policy says is done where a failover may help and cannot be proved to do no harm. */
public enum Response {
  /** An operator is told, and decides. */
  ALERT,
  /** The program fails over by itself. */
  FAIL_OVER;

  /** As documents write it; null for a word that is none of them. */
  public static @Nullable Response of(@Nullable String word) {
    for (Response response : values()) {
      if (response.word().equals(word)) {
        return response;
      }
    }
    return null;
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
