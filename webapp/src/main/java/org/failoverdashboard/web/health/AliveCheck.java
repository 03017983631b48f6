package org.failoverdashboard.web.health;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;
import org.failoverdashboard.failover.api.InstanceProgress;

/**
 * Fails when probing or supervision has stopped. It ignores dependencies, because restarting this
 * JVM would not fix them.
 */
@Liveness
@ApplicationScoped
public class AliveCheck implements HealthCheck {
  @Inject private InstanceProgress progress;

  @Override
  public HealthCheckResponse call() {
    return HealthCheckResponse.named("alive").status(!progress.isStalled()).build();
  }
}
