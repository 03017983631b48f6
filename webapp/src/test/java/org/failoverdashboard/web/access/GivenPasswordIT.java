package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Optional;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the expiry and reset of temporary passwords. */
@Tag("access")
final class GivenPasswordIT {
  private static final String NAME = "given.jane";
  private static final String EXPIRED_MESSAGE = "Your temporary password has expired";

  private final DashboardServer dashboardServer = RunningSystem.get().dashboard().program();
  private final Staff staff = new Staff(dashboardServer);

  @Test
  void anExpiredTemporaryPasswordIsRejectedUntilReset() throws Exception {
    Visitor jane = staff.createWithTemporaryPassword(NAME, "viewer");
    assertThat(jane.rest("GET", "/me", "").statusCode()).isEqualTo(200);
    assertThat(staff.admin().page("/access").body()).contains("must change password by ");
    backdatePassword();

    String rejection = RunningSystem.get().await("that it has expired", () -> rejectionBody(jane));

    assertThat(rejection).contains("urn:failover:problem:password-expired", EXPIRED_MESSAGE);
    Browser browser = new Browser(dashboardServer.uri());
    assertThat(browser.signIn(NAME, Staff.TEMPORARY_PASSWORD).body()).contains(EXPIRED_MESSAGE);
    assertThat(browser.isSignedIn()).isFalse();
    assertThat(staff.admin().page("/access").body()).contains("temporary password expired");

    assertThat(
            staff
                .admin()
                .rest(
                    "PUT",
                    "/users/" + NAME,
                    "{\"password\":\"%s\"}".formatted(Staff.TEMPORARY_PASSWORD))
                .statusCode())
        .isEqualTo(200);

    browser.signIn(NAME, Staff.TEMPORARY_PASSWORD);
    assertThat(browser.isSignedIn()).isTrue();
  }

  @Test
  void selfChosenPasswordDoesNotExpire() throws Exception {
    staff.createUser(NAME, "viewer");

    assertThat(staff.admin().rest("GET", "/users/" + NAME, "").body())
        .contains("\"must_change\":false")
        .doesNotContain("\"password_ends_at\":\"");
  }

  private static Optional<String> rejectionBody(Visitor visitor)
      throws IOException, InterruptedException {
    var response = visitor.rest("GET", "/me", "");
    return response.statusCode() == 401 ? Optional.of(response.body()) : Optional.empty();
  }

  private void backdatePassword() {
    String sql =
        "update person set password_ends_at = password_ends_at - interval '8 days' where name = ?";
    assertThat(Programs.controlDatabase(dashboardServer).update(sql, NAME)).isEqualTo(1);
  }
}
