package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that no privilege is granted without an event, even if the session is killed between the
 * two writes.
 */
@Tag("access")
final class AccessEventsIT {
  private static final String KILL_TRIGGER_SQL =
      """
      create function kill_between() returns trigger language plpgsql as
        $$ begin perform pg_terminate_backend(pg_backend_pid()); return new; end $$;
      create trigger kill_between before insert on event for each row
        when (new.type in ('access.person.created', 'access.key.created'))
        execute function kill_between()\
      """;

  private final DashboardServer dashboardServer = RunningSystem.get().dashboard().program();
  private final Visitor admin = new Staff(dashboardServer).admin();

  @BeforeEach
  void installKillTrigger() {
    Programs.controlDatabase(dashboardServer).execute(KILL_TRIGGER_SQL);
  }

  @AfterEach
  void dropKillTrigger() {
    Programs.controlDatabase(dashboardServer)
        .execute("drop function if exists kill_between() cascade");
  }

  @Test
  void userAndAuditEventAreStoredAtomically() throws Exception {
    String userJson =
        "{\"name\":\"traceless\",\"password\":\"a long one for somebody\",\"grants\":[\"admin\"]}";

    assertThat(admin.rest("POST", "/users", userJson).statusCode()).isGreaterThanOrEqualTo(500);

    assertThat(admin.rest("GET", "/users", "").body()).doesNotContain("traceless");
  }

  @Test
  void apiKeyAndAuditEventAreStoredAtomically() throws Exception {
    String key = "{\"name\":\"traceless\",\"grants\":[\"viewer\"],\"expires_in_days\":1}";

    assertThat(admin.rest("POST", "/keys", key).statusCode()).isGreaterThanOrEqualTo(500);

    assertThat(admin.rest("GET", "/keys", "").body()).doesNotContain("traceless");
  }
}
