package org.failoverdashboard.client.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.client.setup.ReplicationLogins.SetupRule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicationLoginsTest {
  private static final String RULE =
      "hostssl replication,postgres copier 10.0.0.2/32 scram-sha-256";
  private static final String PASSWORD = "db1:5432:*:copier:a\\:b";

  private static List<SetupRule> rules(
      String before, String inside, String after, boolean synchronizesSlots) {
    return ReplicationLogins.setupRules(
        List.of(
            before,
            "# BEGIN failover setup: existing roles",
            inside,
            "# END failover setup: existing roles",
            after),
        "postgres",
        Set.of("copier"),
        synchronizesSlots);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          host replication copier 10.0.0.0/8 md5         | false | false
          hostssl replication all all scram-sha-256      | false | false
          host replication,all a,copier 10.0.0.2/32 md5  | true  | false
          host replication copier 10.0.0.0/8 md5         | true  | true
          host all all 10.0.0.0/8 md5                    | false | true
          host "replication" copier 10.0.0.0/8 md5       | false | true
          host replication copier 10.0.0.3/32 md5        | false | true
          host replication copier db2.test md5           | false | true
          host replication +copiers 10.0.0.0/8 md5       | false | true
          hostnossl replication copier 10.0.0.0/8 md5    | false | true
          '#host replication copier 10.0.0.0/8 md5'      | false | true
          """)
  void keepsARuleUnlessAnEarlierOneCoversIt(
      String earlier, boolean synchronizesSlots, boolean needed) {
    assertThat(rules(earlier, RULE, "", synchronizesSlots))
        .extracting(SetupRule::needed)
        .containsExactly(needed);
  }

  @Test
  void findsTheRuleOfARetiredStandbyOnlyOutsideTheBlock() {
    String begin = "# BEGIN failover setup: own roles";
    String end = "# END failover setup: own roles";

    assertThat(ReplicationLogins.hasUserRule(List.of(begin, end, RULE), "copier")).isTrue();
    assertThat(ReplicationLogins.hasUserRule(List.of(begin, RULE, end), "copier")).isFalse();
  }

  @Test
  void removesARuleForAllDatabasesOnlyAmongItsOwnRoles() {
    String rule = "hostssl all failover 10.0.0.9/32 scram-sha-256";
    List<String> lines =
        List.of("# BEGIN failover setup: own roles", rule, "# END failover setup: own roles");

    assertThat(ReplicationLogins.setupRules(lines, "postgres", Set.of("copier"), false))
        .containsExactly(new SetupRule(rule, "10.0.0.9/32", false, false));
    assertThat(rules("", "host all app 10.0.0.9/32 md5", "", false)).isEmpty();
  }

  @Test
  void laterRuleDoesNotReplaceOneOfSetup() {
    assertThat(rules("", RULE, "host replication all all reject", false))
        .extracting(SetupRule::needed)
        .containsExactly(true);
  }

  @Test
  void removesRulesOfUnusedRolesButNotThoseOfApplications() {
    assertThat(rules("", RULE.replace("copier", "unused"), "", false))
        .extracting(SetupRule::needed)
        .containsExactly(false);
    assertThat(rules("", "host billing app 10.0.0.9/32 md5", "", false)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          *:*:*:copier:a\\:b                       | false
          db1:5432:replication:*:a\\:b             | false
          db2:5432:*:copier:a\\:b                  | true
          *:*:billing:copier:a\\:b                 | true
          *:*:*:*:outdated *:*:*:copier:a\\:b      | true
          """)
  void keepsAPasswordUnlessTheUsersFirstMatchIsTheSame(String userLines, boolean needed) {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "# BEGIN failover setup: port 5432",
                PASSWORD,
                "db1:5432:*:failover:x",
                "# END failover setup: port 5432"));
    lines.addAll(List.of(userLines.split(" ", -1)));

    assertThat(ReplicationLogins.neededPasswords(lines, 5432, Set.of("copier"), false))
        .isEqualTo(needed ? List.of(PASSWORD) : List.of());
  }
}
