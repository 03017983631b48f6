package org.failoverdashboard.web.security;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import java.time.Duration;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.tasks.PeriodicTask;

/**
 * Synchronizes request counts between instances every second and applies changes to the rate limit.
 */
@ApplicationScoped
class RateLimitSyncTask {

  @Inject private AuthenticationService authenticationService;

  /** Read each time, because the configuration may change at runtime. */
  @Inject
  @Setting.Value(Setting.LIMITS_REQUESTS_PER_SECOND)
  private Provider<Integer> ratePerSecond;

  @Produces
  PeriodicTask task() {
    return new PeriodicTask(
        "share-request-rates",
        Duration.ofSeconds(1),
        () -> authenticationService.shareRates(ratePerSecond.get()));
  }
}
