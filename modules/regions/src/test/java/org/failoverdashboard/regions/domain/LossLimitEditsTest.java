package org.failoverdashboard.regions.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.regions.domain.EditScenario.ANY;
import static org.failoverdashboard.regions.domain.EditScenario.add;
import static org.failoverdashboard.regions.domain.EditScenario.delete;
import static org.failoverdashboard.regions.domain.EditScenario.identity;
import static org.failoverdashboard.regions.domain.EditScenario.importClusters;
import static org.failoverdashboard.regions.domain.EditScenario.policy;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.domain.ServerReport.Slot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Edits under the goal bounded. The standby c is beside the primary a, and b is distant. */
class LossLimitEditsTest {
  private static final long LIMIT_BYTES = 1_048_576;
  private static final InventoryEdit BOUNDED =
      policy("synchronous_goal: 'bounded', max_loss_bytes: " + LIMIT_BYTES);

  private final EditScenario scenario = new EditScenario();

  private DeclaredCluster enableLimit(String... streaming) {
    GatedList list = new GatedList("c", List.of("b"), LIMIT_BYTES);
    scenario.servers.put(
        "a",
        new ServerReport(
            identity("1", "a"),
            false,
            list.setting(),
            Stream.concat(Stream.of(streaming), Stream.of(list.gateName())).toList(),
            "",
            List.of(new Slot(GatedList.GATE_SLOT, false, true, false))));
    return scenario.save(BOUNDED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ", max_loss_bytes: 0", ", max_loss_bytes: 65535"})
  void goalNeedsALimit(String limit) {
    assertThatThrownBy(() -> scenario.draft(policy("synchronous_goal: 'bounded'" + limit)))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("max_loss_bytes: must be at least 65536");
  }

  @Test
  void omittedLimitStaysAndEndsWithItsGoal() {
    DeclaredCluster limited = enableLimit("b", "c");

    assertThat(scenario.save(importClusters(false, "{name: 'orders'}"))).isEqualTo(limited);
    assertThat(scenario.save(policy("synchronous_goal: 'bounded'"))).isEqualTo(limited);
    assertThat(scenario.save(policy("synchronous_goal: 'node'")).policy().maxLossBytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "node", "region", "domain"})
  void anotherGoalDoesNotInheritTheLimit(String goal) {
    enableLimit("b", "c");
    String fields = "synchronous_goal: '%s', max_loss_bytes: %d".formatted(goal, LIMIT_BYTES);

    for (InventoryEdit edit :
        List.of(
            policy(fields), importClusters(false, "{name: 'orders', policy: {" + fields + "}}"))) {
      assertThatThrownBy(() -> scenario.draft(edit))
          .isInstanceOf(InvalidInputException.class)
          .hasMessageContaining("Set it to 0 in this edit");
    }
    scenario.save(policy("synchronous_goal: '%s', max_loss_bytes: 0".formatted(goal)));
    assertThat(scenario.save(policy(fields)).policy().maxLossBytes()).isEqualTo(LIMIT_BYTES);
  }

  @Test
  void describesEnteringChangingAndLeaving() {
    scenario.save(policy("max_loss_bytes: " + LIMIT_BYTES));
    assertThat(scenario.effects(BOUNDED))
        .contains(
            "more than 1048576 bytes",
            "if the primary's failure domain is lost",
            "local speed while the distant standby b keeps up");

    enableLimit("b", "c");
    assertThat(scenario.effects(policy("max_loss_bytes: 65536")))
        .contains("more than 65536 bytes")
        .hasLineCount(1);
    assertThat(scenario.effects(policy("synchronous_goal: 'domain'")))
        .contains("no longer enforced", "only if it loses no commit", "Commits on a wait for b,");
  }

  @Test
  void limitAwaitsADistantStandby() {
    scenario.save(delete("b"));
    scenario.primary(List.of("c"), "c");
    assertThat(scenario.effects(BOUNDED)).contains("acts like node", "Commits on a wait for c,");

    scenario.save(BOUNDED);
    scenario.plainServer("d", "1", true);
    assertThat(scenario.effects(add("d", "us", ""))).contains("more than 1048576 bytes");
  }

  @Test
  void keepsTheOnlyDistantStandby() {
    enableLimit("b", "c");

    assertConflict(delete("b"), "set synchronous_goal to node and max_loss_bytes to 0");
  }

  @Test
  void deletingTheLocalStandbyExposesThePrimaryAlone() {
    enableLimit("b", "c");

    assertThat(scenario.effects(delete("c"))).contains("even if only the primary is lost");
  }

  @Test
  void localStandbyAloneConfirmsNoCommitsThatAnEditCouldStop() {
    enableLimit("c");

    assertThat(scenario.effects(policy("synchronous_goal: 'domain'"))).contains("wait for b");
  }

  @Test
  void pausedListKeepsBothOfItsStandbys() {
    enableLimit("b", "c");
    scenario.save(new InventoryEdit.Pause("orders", true, "test"));

    assertConflict(delete("b"), "would still wait for b, because");
    assertConflict(delete("c"), "would still wait for c, because");
  }

  @Test
  void deletingTheClusterRemovesTheListAndIgnoresTheSlotOfTheGate() {
    enableLimit("b", "c");

    assertThat(scenario.effects(new InventoryEdit.DeleteCluster("orders", ANY)))
        .contains("The managed synchronous_standby_names is removed from a")
        .doesNotContain(GatedList.GATE_SLOT);
  }

  private void assertConflict(InventoryEdit edit, String reason) {
    assertThatThrownBy(() -> scenario.assess(edit))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining(reason);
  }
}
