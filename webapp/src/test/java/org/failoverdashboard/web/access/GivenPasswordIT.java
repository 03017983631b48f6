package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Optional;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Test;

/** Tests the expiry and reset of temporary passwords. */
final class GivenPasswordIT {
  private static final String NAME = "given.jane";
  private static final String ADVICE = "Your temporary password has expired";

  private final DashboardServer dashboardServer = RunningSystem.get().program().program();
  private final Staff staff = new Staff(dashboardServer);

  @Test
  void anExpiredTemporaryPasswordIsRejectedUntilReset() throws Exception {
    Visitor jane = staff.hire(NAME, "viewer");
    assertThat(jane.rest("GET", "/me", "").statusCode()).isEqualTo(200);
    assertThat(staff.admin().page("/access").body()).contains("must change password by ");
    givenLongAgo();

    String refused = RunningSystem.get().await("that it has expired", () -> refused(jane));

    assertThat(refused).contains("urn:failover:problem:password-expired", ADVICE);
    Browser browser = new Browser(dashboardServer.uri());
    assertThat(browser.signIn(NAME, Staff.GIVEN).body()).contains(ADVICE);
    assertThat(browser.isSignedIn()).isFalse();
    assertThat(staff.admin().page("/access").body()).contains("temporary password expired");

    assertThat(
            staff
                .admin()
                .rest("PUT", "/people/" + NAME, "{\"password\":\"%s\"}".formatted(Staff.GIVEN))
                .statusCode())
        .isEqualTo(200);

    browser.signIn(NAME, Staff.GIVEN);
    assertThat(browser.isSignedIn()).isTrue();
  }

  @Test
  void onesOwnPasswordDoesNotExpire() throws Exception {
    staff.employ(NAME, "viewer");

    assertThat(staff.admin().rest("GET", "/people/" + NAME, "").body())
        .contains("\"must_change\":false")
        .doesNotContain("\"password_ends_at\":\"");
  }

  private static Optional<String> refused(Visitor who) throws IOException, InterruptedException {
    var answer = who.rest("GET", "/me", "");
    return answer.statusCode() == 401 ? Optional.of(answer.body()) : Optional.empty();
  }

  private void givenLongAgo() {
    String earlier =
        "update person set password_ends_at = password_ends_at - interval '8 days' where name = ?";
    assertThat(Programs.control(dashboardServer).update(earlier, NAME)).isEqualTo(1);
  }
}
