package org.failoverdashboard.web.access;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import java.time.Duration;
import org.failoverdashboard.access.api.SessionService;
import org.failoverdashboard.common.tasks.PeriodicTask;

/**
 * Marks sessions with an open page as active every 30 seconds, so that they do not reach the idle
 * timeout.
 */
@ApplicationScoped
class SessionActivityTask {
  @Produces
  static PeriodicTask task(WebSocketAuthorizer webSockets, SessionService sessions) {
    return new PeriodicTask(
        "mark-sessions-active",
        Duration.ofSeconds(30),
        () -> sessions.markActive(webSockets.userSessionIds()));
  }
}
