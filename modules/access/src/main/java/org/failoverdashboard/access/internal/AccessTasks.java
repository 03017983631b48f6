package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.access.internal.sessions.SharedSigningKeys;
import org.failoverdashboard.access.internal.sessions.StoredSessionService;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.tasks.PeriodicTask.Step;

/** Periodically reloads users, keys and revoked sessions, so that changes reach every instance. */
@ApplicationScoped
class AccessTasks {
  @Produces
  static List<PeriodicTask> tasks(
      AccountCache accounts,
      SharedSigningKeys signingKeys,
      StoredSessionService sessions,
      ApiKeyCache apiKeys,
      ApiKeyStore apiKeyStore,
      ControlDatabase database) {
    List<Step> refreshSteps =
        List.of(
            new Step("refresh-users", accounts::refresh),
            new Step("refresh-revoked-sessions", sessions::refresh),
            new Step("refresh-signing-keys", signingKeys::refresh));
    List<Step> cleanupSteps =
        List.of(
            new Step(
                "store-api-key-usage", () -> apiKeyStore.recordUsage(apiKeys.drainUsageTimes())),
            new Step("delete-expired-sessions", sessions::cleanUp));
    return List.of(
        new PeriodicTask("refresh-access", Duration.ofSeconds(2), refreshSteps)
            .when(database::migrated),
        new PeriodicTask("clean-up-access", Duration.ofSeconds(30), cleanupSteps)
            .when(database::migrated));
  }
}
