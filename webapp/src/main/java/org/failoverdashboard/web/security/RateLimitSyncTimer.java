package org.failoverdashboard.web.security;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.Resource;
import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.Timeout;
import jakarta.ejb.TimerConfig;
import jakarta.ejb.TimerService;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Synchronizes request counts between instances every second and applies changes to the rate limit.
 */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class RateLimitSyncTimer {
  private static final long EVERY_MS = 1_000;

  @Inject private AuthenticationService authenticationService;

  /** Read each time, because the configuration may change at runtime. */
  @Inject
  @ConfigProperty(name = "failover.limits.requests-per-second", defaultValue = "1000")
  private Provider<Integer> perSecond;

  @Resource private TimerService timers;

  @PostConstruct
  void start() {
    timers.createIntervalTimer(EVERY_MS, EVERY_MS, new TimerConfig("request rates", false));
  }

  @Timeout
  void share() {
    authenticationService.shareRates(perSecond.get());
  }
}
