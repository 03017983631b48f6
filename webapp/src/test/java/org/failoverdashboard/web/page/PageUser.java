package org.failoverdashboard.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Locale;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.web.access.AccessRule;
import org.failoverdashboard.web.access.Visitor;
import org.failoverdashboard.web.system.RunningSystem;

/** The users as whom the pages are checked. */
enum PageUser {
  ADMIN(Role.ADMIN, ""),
  ORDERS_OPERATOR(Role.OPERATOR, ":orders"),
  VIEWER(Role.VIEWER, "");

  private static final String TEMPORARY_PASSWORD = "a temporary password for pages";
  private static final String PASSWORD = "the chosen password for pages";

  private final Role role;
  private final String scope;

  PageUser(Role role, String scope) {
    this.role = role;
    this.scope = scope;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  String username() {
    return "pages." + label();
  }

  /** Whether the rule admits this user, if it concerns the cluster {@code orders} or no cluster. */
  boolean mayUse(AccessRule rule) {
    return rule.self()
        || (rule.may().contains(role)
            && (scope.isEmpty() || rule.reach() != AccessRule.RoleScope.INSTALLATION));
  }

  /** Creates the user and signs in. Call {@link #delete} afterward. */
  void signIn(RunningSystem system, DashboardBrowser browser)
      throws IOException, InterruptedException {
    String user =
        "{\"name\": \"%s\", \"password\": \"%s\", \"grants\": [\"%s\"]}"
            .formatted(username(), TEMPORARY_PASSWORD, role.word() + scope);
    assertThat(system.dashboard().client().send("POST", "/api/v1/users", user).status())
        .isEqualTo(201);
    String change =
        "{\"old_password\": \"%s\", \"password\": \"%s\"}".formatted(TEMPORARY_PASSWORD, PASSWORD);
    Visitor.withPassword(username(), TEMPORARY_PASSWORD, system.dashboard().program().uri())
        .rest("POST", "/me/password", change);
    browser.open("/").submitCredentials(username(), PASSWORD);
    browser.awaitLive();
  }

  void delete(RunningSystem system) {
    system.dashboard().client().send("DELETE", "/api/v1/users/" + username(), "");
  }
}
