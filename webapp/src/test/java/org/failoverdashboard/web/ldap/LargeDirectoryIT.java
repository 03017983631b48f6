package org.failoverdashboard.web.ldap;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.access.Browser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a real OpenLDAP with 5,000 users in 1,500 groups. Users belong to teams, teams to
 * departments, and departments to divisions. Only divisions have privileges. The configuration
 * follows docs/operations/authentication.md.
 */
@Tag("identity")
final class LargeDirectoryIT {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String PASSWORD = "directory secret 1";

  private static final int USER_COUNT = 5_000;
  private static final int TEAM_COUNT = 1_250;
  private static final int DEPARTMENT_COUNT = 200;
  private static final List<String> DIVISIONS = divisions();

  private static final int SIGN_IN_COUNT = 20;

  /** Two of the fifty divisions have privileges. */
  private static List<String> divisions() {
    List<String> names =
        new ArrayList<>(IntStream.range(0, 50).mapToObj(i -> "division-" + i).toList());
    names.set(7, "dba");
    names.set(23, "on-call");
    return names;
  }

  @Test
  void nestedGroupGrantsResolve(@TempDir Path directory) throws Exception {
    try (OpenLdap ldap = OpenLdap.start(directory, buildLdif())) {
      DashboardServer dashboardServer =
          CompanyProgram.startServer(directory.resolve("program"), ldap.environment());
      try {
        signInAndAssertGrants(dashboardServer);
      } finally {
        dashboardServer.kill();
      }
    }
  }

  private static void signInAndAssertGrants(DashboardServer dashboardServer) throws Exception {
    for (int user = 0, signIns = 0; signIns < SIGN_IN_COUNT; user++) {
      Set<String> expectedGrants = expectedGrants(user);
      if (expectedGrants.isEmpty()) {
        continue;
      }
      Browser browser = new Browser(dashboardServer.uri());
      browser.signIn("person" + user, PASSWORD);
      signIns++;
      assertThat(fetchGrants(browser)).as("person" + user).isEqualTo(expectedGrants);
    }
  }

  private static Set<String> fetchGrants(Browser browser) throws Exception {
    Set<String> grants = new TreeSet<>();
    JSON.readTree(browser.get("/api/v1/me").body())
        .path("grants")
        .forEach(grant -> grants.add(grant.asText()));
    return grants;
  }

  /** Each is in three teams. */
  private static List<Integer> teams(int user) {
    return List.of(user % TEAM_COUNT, (user * 7 + 3) % TEAM_COUNT, (user * 31 + 5) % TEAM_COUNT);
  }

  private static Set<String> expectedGrants(int user) {
    Set<String> grants = new TreeSet<>();
    for (int team : teams(user)) {
      switch (DIVISIONS.get(team % DEPARTMENT_COUNT % DIVISIONS.size())) {
        case "dba" -> grants.add("admin");
        case "on-call" -> grants.add("operator");
        default -> {}
      }
    }
    return grants;
  }

  private static String buildLdif() {
    StringBuilder ldif =
        new StringBuilder(
            """
            dn: dc=example,dc=com
            objectClass: domain
            dc: example

            dn: ou=people,dc=example,dc=com
            objectClass: organizationalUnit
            ou: people

            dn: ou=groups,dc=example,dc=com
            objectClass: organizationalUnit
            ou: groups

            """);
    List<List<String>> members = new ArrayList<>();
    IntStream.range(0, TEAM_COUNT).forEach(_ -> members.add(new ArrayList<>()));
    for (int user = 0; user < USER_COUNT; user++) {
      String dn = "uid=person" + user + ",ou=people,dc=example,dc=com";
      ldif.append(
          """
          dn: %s
          objectClass: inetOrgPerson
          uid: person%d
          cn: Person %2$d
          sn: %2$d
          userPassword: %s

          """
              .formatted(dn, user, PASSWORD));
      teams(user).stream().distinct().forEach(team -> members.get(team).add(dn));
    }
    for (int team = 0; team < TEAM_COUNT; team++) {
      appendGroup(ldif, "team-" + team, members.get(team));
    }
    for (int department = 0; department < DEPARTMENT_COUNT; department++) {
      appendGroup(
          ldif,
          "department-" + department,
          memberDns(DEPARTMENT_COUNT, department, TEAM_COUNT, "team-"));
    }
    for (int division = 0; division < DIVISIONS.size(); division++) {
      appendGroup(
          ldif,
          DIVISIONS.get(division),
          memberDns(DIVISIONS.size(), division, DEPARTMENT_COUNT, "department-"));
    }
    return ldif.toString();
  }

  private static List<String> memberDns(int step, int from, int until, String name) {
    return IntStream.iterate(from, i -> i < until, i -> i + step)
        .mapToObj(i -> "cn=" + name + i + ",ou=groups,dc=example,dc=com")
        .toList();
  }

  private static void appendGroup(StringBuilder ldif, String name, List<String> members) {
    ldif.append("dn: cn=").append(name).append(",ou=groups,dc=example,dc=com\n");
    ldif.append("objectClass: groupOfNames\ncn: ").append(name).append('\n');
    members.forEach(member -> ldif.append("member: ").append(member).append('\n'));
    ldif.append('\n');
  }
}
