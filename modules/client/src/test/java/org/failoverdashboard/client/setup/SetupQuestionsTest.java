package org.failoverdashboard.client.setup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.Terminal;
import org.failoverdashboard.client.setup.SetupOptions.Durability;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.OtherDomains;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SetupQuestionsTest {
  private final SetupOptions options = new SetupOptions();
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  private SetupQuestions questions(boolean attended, String answer) {
    PrintStream output = new PrintStream(printed, true, UTF_8);
    return new SetupQuestions(
        options,
        new Terminal(new ByteArrayInputStream(answer.getBytes(UTF_8)), output, output, attended),
        attended);
  }

  @ParameterizedTest
  @CsvSource({
    "REGION, dc1 dc2 dc3, false,",
    "REGION, rack1 rack2 dc2, false,",
    "NODE, dc1 dc1 dc2, false,",
    "NODE, dc1 dc1 dc2 dc2, true,",
    "NODE, dc1 dc1, false, the only standby",
    "REGION, dc1 dc1 dc2, false, the other region",
    "DOMAIN, rack1 rack2 dc2, false, the other failure domain",
    "BOUNDED, rack1 rack2 dc2, false, the other failure domain",
    "NODE, dc1 dc1 dc2, true, The other site has one node"
  })
  void asksAboutBlockingOnlyIfOneFailureLeavesTheGoalUnmet(
      Durability goal, String nodes, boolean onApproval, String question) {
    NoStandbyAction action =
        questions(true, "continue").askNoStandbyAction(goal, TestSites.of(nodes), onApproval);

    assertThat(action).isEqualTo(question == null ? null : NoStandbyAction.CONTINUE);
    assertThat(printed.toString(UTF_8)).contains(question == null ? "" : question);
  }

  @Test
  void offersALossLimitOnlyAcrossSites() {
    assertThat(questions(true, "node").askDurability(TestSites.of("rack1 rack1 rack2")))
        .isEqualTo(Durability.NODE);
    assertThat(printed.toString(UTF_8)).doesNotContain("bounded");

    assertThat(questions(true, "bounded").askDurability(TestSites.of("dc1 dc1 dc2")))
        .isEqualTo(Durability.BOUNDED);
    assertThat(printed.toString(UTF_8)).contains("\n  bounded Commits", "16.0 MB of WAL.\n  node ");
    assertThatThrownBy(() ->
            questions(false, "")
                .askNoStandbyAction(Durability.BOUNDED, TestSites.of("rack1 rack2"), false))
        .hasMessageContaining("needs a promotable standby in another failure domain");
  }

  @Test
  void lossLimitComesFromTheOptionThePolicyOrTheDefault() {
    options.durability = Durability.BOUNDED;
    assertThat(options.lossLimit(0)).isEqualTo(16 << 20);
    assertThat(options.lossLimit(1 << 20)).isEqualTo(1 << 20);
    assertThatThrownBy(() -> options.lossLimit(1)).hasMessageContaining("at least 65536");

    options.maxLossBytes = 65_536L;
    options.validate();
    assertThat(options.lossLimit(1 << 20)).isEqualTo(65_536);

    options.maxLossBytes = 65_535L;
    assertThatThrownBy(options::validate).hasMessageContaining("at least 65536");
    options.durability = Durability.DOMAIN;
    assertThatThrownBy(options::validate)
        .hasMessageContaining("needs --durability bounded or async");
  }

  @Test
  void scriptAnswersAboutBlockingWithAnOption() {
    SetupQuestions questions = questions(false, "");
    Sites sites = TestSites.of("dc1 dc1 dc2");
    assertThatThrownBy(() -> questions.askNoStandbyAction(Durability.REGION, sites, false))
        .hasMessageContaining("--on-no-standby");

    options.onNoStandby = NoStandbyAction.CONTINUE;

    assertThat(questions.askNoStandbyAction(Durability.REGION, sites, false))
        .isEqualTo(NoStandbyAction.CONTINUE);
  }

  @ParameterizedTest
  @CsvSource({"REGION, dc1 dc1 dc1", "DOMAIN, rack1 rack1 rack2", "DOMAIN, dc1 dc1 dc2:never"})
  void refusesAGoalThatNoStandbyMeets(Durability goal, String nodes) {
    options.onNoStandby = NoStandbyAction.CONTINUE;

    assertThatThrownBy(
            () -> questions(false, "").askNoStandbyAction(goal, TestSites.of(nodes), false))
        .hasMessageContaining("--durability node");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "first setup, dc1 dc1 dc2, automatic, true, true, , MANUAL",
    "three regions, dc1 dc2 dc3, automatic, true, true, ,",
    "already chosen, dc1 dc1 dc2, manual, true, true, ,",
    "repair, dc1 dc1 dc2, automatic, true, false, ,",
    "script, dc1 dc1 dc2, automatic, false, true, ,",
    "option, dc1 dc2 dc3, manual, false, false, AUTOMATIC, AUTOMATIC"
  })
  void offersApprovalForANewLayoutOfTwoSites(
      String name,
      String nodes,
      String stored,
      boolean attended,
      boolean layoutIsNew,
      OtherDomains option,
      OtherDomains expected) {
    options.otherDomains = option;
    Sites sites = TestSites.of(nodes, JsonTrees.object().put("other_domains", stored));

    assertThat(questions(attended, "manual").askOtherDomains(sites, layoutIsNew))
        .as(name)
        .isEqualTo(expected);
  }
}
