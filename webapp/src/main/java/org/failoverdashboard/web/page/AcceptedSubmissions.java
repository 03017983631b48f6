package org.failoverdashboard.web.page;

import com.github.benmanes.caffeine.cache.Caffeine;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import org.failoverdashboard.monitoring.api.sharing.SharedCounters;

/**
 * Remembers the form submissions that made a change, so that a browser cannot repeat one. While
 * Redis is unavailable, each instance knows only its own.
 */
@ApplicationScoped
class AcceptedSubmissions {
  private static final String KEY_PREFIX = "form:";
  private static final Duration RETENTION = Duration.ofDays(1);
  private static final int MAX_ENTRIES = 10_000;

  private final Set<String> local =
      Collections.newSetFromMap(
          Caffeine.newBuilder().maximumSize(MAX_ENTRIES).<String, Boolean>build().asMap());

  @Inject private SharedCounters shared;

  /** Returns false if the submission is being processed or has succeeded. */
  boolean claim(String submission) {
    return local.add(submission) && shared.add(KEY_PREFIX + submission, RETENTION).orElse(1) == 1;
  }

  /** Lets the user send a refused submission again. */
  void release(String submission) {
    local.remove(submission);
    shared.reset(KEY_PREFIX + submission);
  }
}
