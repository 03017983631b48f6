package org.failoverdashboard.web.security;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import java.time.Duration;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.failoverdashboard.common.tasks.PeriodicTask;

/**
 * Synchronizes request counts between instances every second and applies changes to the rate limit.
 */
@ApplicationScoped
class RateLimitSyncTask {

  @Inject private AuthenticationService authenticationService;

  /** Read each time, because the configuration may change at runtime. */
  @Inject
  @ConfigProperty(name = "failover.limits.requests-per-second", defaultValue = "1000")
  private Provider<Integer> perSecond;


  @Produces
  PeriodicTask task() {
    return new PeriodicTask(
        "share-request-rates",
        Duration.ofSeconds(1),
        () -> authenticationService.shareRates(perSecond.get()));
  }
}
