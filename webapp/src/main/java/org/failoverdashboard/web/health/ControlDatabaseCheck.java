package org.failoverdashboard.web.health;

import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedExecutorService;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;
import org.failoverdashboard.common.postgres.Sql;

/**
 * Checks that the control database responds within a second. Driver errors are omitted, because
 * they contain addresses and the health endpoint is public.
 */
@Readiness
@ApplicationScoped
public class ControlDatabaseCheck implements HealthCheck {
  private static final long TIMEOUT_SECONDS = 1;

  @Resource(lookup = "jdbc/control", shareable = false)
  private DataSource database;

  /** Waiting for a free connection has a longer limit of its own: this thread does not wait. */
  @Resource private ManagedExecutorService executor;

  @Override
  public HealthCheckResponse call() {
    Future<?> queryFuture =
        executor.submit(() -> {
          Sql.execute(database, "SELECT 1");
          return null;
        });
    try {
      queryFuture.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      return HealthCheckResponse.up("control_database");
    } catch (TimeoutException timeout) {
      queryFuture.cancel(true);
      return downResponse("no response within " + TIMEOUT_SECONDS + " s");
    } catch (ExecutionException failure) {
      return downResponse("it cannot be reached");
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return downResponse("the server is shutting down");
    }
  }

  private static HealthCheckResponse downResponse(String reason) {
    return HealthCheckResponse.named("control_database").down().withData("reason", reason).build();
  }
}
