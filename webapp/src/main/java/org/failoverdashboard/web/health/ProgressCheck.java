package org.failoverdashboard.web.health;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;
import org.eclipse.microprofile.health.Startup;
import org.failoverdashboard.failover.api.InstanceProgress;

/**
 * Removes a stalled instance from load balancers, which poll the startup or the readiness endpoint.
 */
@Startup
@Readiness
@ApplicationScoped
public class ProgressCheck implements HealthCheck {
  @Inject private InstanceProgress progress;

  @Override
  public HealthCheckResponse call() {
    return HealthCheckResponse.named("progress").status(!progress.isStalled()).build();
  }
}
