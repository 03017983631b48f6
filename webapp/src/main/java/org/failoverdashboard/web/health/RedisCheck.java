package org.failoverdashboard.web.health;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;
import org.failoverdashboard.monitoring.api.sharing.RedisHealth;

/** Checks that Redis is available for sharing live state between instances. */
@Readiness
@ApplicationScoped
public class RedisCheck implements HealthCheck {
  @Inject private RedisHealth redis;

  @Override
  public HealthCheckResponse call() {
    return HealthCheckResponse.named("redis").status(redis.available()).build();
  }
}
