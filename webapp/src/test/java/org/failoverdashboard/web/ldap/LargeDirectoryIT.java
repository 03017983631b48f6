package org.failoverdashboard.web.ldap;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.access.Browser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A company of 5,000 people in 1,500 groups of a real OpenLDAP: people are in teams, teams in
 * departments, and departments in divisions, which alone have rights. The program is set up as
 * docs/operations/authentication.md shows it.
 */
@Tag("long")
final class LargeDirectoryIT {
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private static final JsonMapper JSON = new JsonMapper();
  private static final String PASSWORD = "directory secret 1";

  private static final int PEOPLE = 5_000;
  private static final int TEAMS = 1_250;
  private static final int DEPARTMENTS = 200;
  private static final List<String> DIVISIONS = divisions();

  private static final int FIRST = 20;
  private static final int MEASURED = 200;
  private static final Duration BOUND = Duration.ofMillis(300);

  /** Two of fifty have rights. */
  private static List<String> divisions() {
    List<String> names =
        new ArrayList<>(IntStream.range(0, 50).mapToObj(i -> "division-" + i).toList());
    names.set(7, "dba");
    names.set(23, "on-call");
    return names;
  }

  @Test
  void everybodyHasTheRightsOfTheDivisionAtOnce(@TempDir Path directory) throws Exception {
    try (OpenLdap people = OpenLdap.start(directory, entries())) {
      DashboardServer dashboardServer =
          CompanyProgram.started(directory.resolve("program"), people.environment());
      try {
        measure(dashboardServer);
      } finally {
        dashboardServer.kill();
      }
    }
  }

  private static void measure(DashboardServer dashboardServer) throws Exception {
    List<Long> taken = new ArrayList<>();
    for (int person = 0; taken.size() < FIRST + MEASURED; person++) {
      Set<String> rights = rights(person);
      if (rights.isEmpty()) {
        continue;
      }
      Browser browser = new Browser(dashboardServer.uri());
      long begun = System.nanoTime();
      browser.signIn("person" + person, PASSWORD);
      taken.add(System.nanoTime() - begun);
      assertThat(granted(browser)).as("person" + person).isEqualTo(rights);
    }
    List<Long> sorted = new ArrayList<>(taken.subList(FIRST, taken.size()));
    Collections.sort(sorted);
    OUT.printf(
        Locale.ROOT,
        "Signing in by a directory of %d people and %d groups: median %d ms, 95 %% within %d ms%n",
        PEOPLE,
        TEAMS + DEPARTMENTS + DIVISIONS.size(),
        millis(sorted.get(MEASURED / 2)),
        millis(sorted.get(MEASURED * 95 / 100)));
    assertThat(Duration.ofNanos(sorted.get(MEASURED * 95 / 100))).isLessThanOrEqualTo(BOUND);
  }

  private static Set<String> granted(Browser browser) throws Exception {
    Set<String> grants = new TreeSet<>();
    JSON.readTree(browser.get("/api/v1/me").body())
        .path("grants")
        .forEach(grant -> grants.add(grant.asText()));
    return grants;
  }

  private static long millis(long nanos) {
    return Duration.ofNanos(nanos).toMillis();
  }

  /** Each is in three teams. */
  private static List<Integer> teams(int person) {
    return List.of(person % TEAMS, (person * 7 + 3) % TEAMS, (person * 31 + 5) % TEAMS);
  }

  private static Set<String> rights(int person) {
    Set<String> rights = new TreeSet<>();
    for (int team : teams(person)) {
      switch (DIVISIONS.get(team % DEPARTMENTS % DIVISIONS.size())) {
        case "dba" -> rights.add("admin");
        case "on-call" -> rights.add("operator");
        default -> {}
      }
    }
    return rights;
  }

  private static String entries() {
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
    IntStream.range(0, TEAMS).forEach(_ -> members.add(new ArrayList<>()));
    for (int person = 0; person < PEOPLE; person++) {
      String dn = "uid=person" + person + ",ou=people,dc=example,dc=com";
      ldif.append(
          """
          dn: %s
          objectClass: inetOrgPerson
          uid: person%d
          cn: Person %2$d
          sn: %2$d
          userPassword: %s

          """
              .formatted(dn, person, PASSWORD));
      teams(person).stream().distinct().forEach(team -> members.get(team).add(dn));
    }
    for (int team = 0; team < TEAMS; team++) {
      group(ldif, "team-" + team, members.get(team));
    }
    for (int department = 0; department < DEPARTMENTS; department++) {
      group(ldif, "department-" + department, every(DEPARTMENTS, department, TEAMS, "team-"));
    }
    for (int division = 0; division < DIVISIONS.size(); division++) {
      group(
          ldif,
          DIVISIONS.get(division),
          every(DIVISIONS.size(), division, DEPARTMENTS, "department-"));
    }
    return ldif.toString();
  }

  private static List<String> every(int step, int from, int until, String name) {
    return IntStream.iterate(from, i -> i < until, i -> i + step)
        .mapToObj(i -> "cn=" + name + i + ",ou=groups,dc=example,dc=com")
        .toList();
  }

  private static void group(StringBuilder ldif, String name, List<String> members) {
    ldif.append("dn: cn=").append(name).append(",ou=groups,dc=example,dc=com\n");
    ldif.append("objectClass: groupOfNames\ncn: ").append(name).append('\n');
    members.forEach(member -> ldif.append("member: ").append(member).append('\n'));
    ldif.append('\n');
  }
}
