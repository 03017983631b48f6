package org.failoverdashboard.regions.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.regions.domain.EditScenario.ANY;
import static org.failoverdashboard.regions.domain.EditScenario.add;
import static org.failoverdashboard.regions.domain.EditScenario.delete;
import static org.failoverdashboard.regions.domain.EditScenario.identity;
import static org.failoverdashboard.regions.domain.EditScenario.importClusters;
import static org.failoverdashboard.regions.domain.EditScenario.node;
import static org.failoverdashboard.regions.domain.EditScenario.parse;
import static org.failoverdashboard.regions.domain.EditScenario.policy;
import static org.failoverdashboard.regions.domain.EditScenario.replace;
import static org.failoverdashboard.regions.domain.EditScenario.replaceNodes;

import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.edits.ServerCheck;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.domain.ServerSurvey.NodeName;
import org.junit.jupiter.api.Test;

class EditAssessmentTest {
  private static final String NO_EFFECT = "";
  private final EditScenario scenario = new EditScenario();

  /** A new kind of edit needs an entry here, with the effect that its plan states. */
  @Test
  void everyKindOfEditHasAPlan() {
    scenario.plainServer("d", "1", true);
    scenario.plainServer("x", "2", false);
    RegionForm region = Inventories.region("spare");
    Map<InventoryEdit, String> plans =
        Map.ofEntries(
            Map.entry(new InventoryEdit.CreateRegion(Inventories.region("new")), NO_EFFECT),
            Map.entry(new InventoryEdit.ReplaceRegion("spare", ANY, region), NO_EFFECT),
            Map.entry(new InventoryEdit.DeleteRegion("spare", ANY), NO_EFFECT),
            Map.entry(
                new InventoryEdit.CreateCluster(
                    parse(
                        ClusterForm.class,
                        "{name: 'other', nodes: [" + node("x", "eu", "") + "]}")),
                "servers: Monitoring starts"),
            Map.entry(
                replaceNodes(node("a", "eu", ""), node("b", "us", "")),
                "routing: Clients are no longer routed to c"),
            Map.entry(
                new InventoryEdit.DeleteCluster("orders", ANY),
                "durability: Commits on a stop waiting"),
            Map.entry(add("d", "us", ""), "durability: Commits on a wait for b or d"),
            Map.entry(
                replace("c", "eu", "promotion: 'never'"), "servers: c will no longer be promoted"),
            Map.entry(delete("c"), "servers: These slot copies are dropped on c: slot_b."),
            Map.entry(
                policy("synchronous_goal: 'node'"), "durability: Commits on a wait for b or c"),
            Map.entry(
                new InventoryEdit.Pause("orders", true, "test"), "servers: Automatic actions stop"),
            Map.entry(
                new InventoryEdit.Maintenance("orders", "b", true, "test"),
                "servers: b is not promoted"),
            Map.entry(
                importClusters(false, "{name: 'orders', policy: {max_loss_bytes: 9}}"),
                "durability: An automatic failover may lose up to 9 bytes"));

    assertThat(plans.keySet().stream().<Class<?>>map(Object::getClass))
        .containsExactlyInAnyOrder(InventoryEdit.class.getPermittedSubclasses());
    plans.forEach((edit, effect) ->
        assertThat(scenario.effects(edit))
            .as(edit.toString())
            .matches(it -> effect.equals(NO_EFFECT) ? it.isEmpty() : it.contains(effect), effect));
  }

  @Test
  void refusesThePrimaryUnderAnotherAddress() {
    scenario.servers.put("alias", scenario.servers.get("a"));

    assertInvalid(
        add("x", "eu", "host: 'alias'"), "host: alias:5432 is the same server as orders/a");
    assertThat(scenario.effects(replace("a", "eu", "host: 'alias'"))).contains("new address of a");
  }

  @Test
  void deletingADuplicateLeavesItsServerUnchanged() {
    scenario.servers.put("alias", scenario.servers.get("a"));
    scenario.save(add("x", "eu", "host: 'alias'"));

    assertThat(scenario.assess(delete("x")).cleanups()).isEmpty();
  }

  @Test
  void refusesExchangedAddresses() {
    assertInvalid(
        replaceNodes(
            node("a", "eu", "host: 'b'"), node("b", "us", "host: 'a'"), node("c", "eu", "")),
        "nodes[0].host: b:5432 is not the server of a");
  }

  @Test
  void refusesServersOfOtherClusters() {
    scenario.plainServer("stranger", "2", true);
    scenario.plainServer("clone", "1", false);
    scenario.plainServer("monitored", "1", true);
    scenario.otherClusters.put(new NodeName("staging", "s"), identity("1", "monitored"));

    assertInvalid(add("stranger", "eu", ""), "belongs to another cluster");
    assertInvalid(add("clone", "eu", ""), "would be fenced");
    assertInvalid(add("monitored", "eu", ""), "is the same server as staging/s");
  }

  @Test
  void refusesToLoseContactWithAClusterInUse() {
    scenario.check = ServerCheck.NONE;

    assertInvalid(replace("a", "eu", "host: 'typo'"), "change the server first");
    assertInvalid(replace("c", "eu", "host: 'typo'"), "put c in maintenance");
    assertThat(scenario.effects(replace("c", "eu", "host: 'typo', maintenance: true")))
        .contains("c cannot be monitored yet");
  }

  @Test
  void standbyThatIsDownDoesNotPreventNewCredentials() {
    scenario.servers.remove("c");
    String login = "database: 'other'";

    assertThat(
            scenario.effects(
                replaceNodes(
                    node("a", "eu", login), node("b", "us", login), node("c", "eu", login))))
        .contains("c cannot be monitored yet");
  }

  @Test
  void acceptsAnInventoryWhoseServersDoNotRespondYet() {
    scenario.servers.clear();

    assertThat(scenario.effects(replace("a", "eu", "host: 'future'")))
        .contains("a cannot be monitored yet");
    assertThat(scenario.effects(delete("b"))).contains("no longer routed to b");
    scenario.check = ServerCheck.REQUIRED;
    assertInvalid(add("d", "eu", ""), "the connection is refused");
  }

  @Test
  void refusesToRemoveTheLastStandbyInAnotherRegion() {
    for (InventoryEdit edit :
        List.of(delete("b"), replace("b", "us", "promotion: 'never'"), replace("b", "eu", ""))) {
      assertConflict(edit, "set synchronous_goal to node");
    }
    scenario.save(policy("synchronous_goal: 'node'"));
    assertThat(scenario.effects(delete("b"))).contains("Commits on a wait for c");
  }

  @Test
  void editOfAFailureDomainPassesTheChecksOfItsClusters() {
    InventoryEdit merge =
        new InventoryEdit.ReplaceRegion(
            "us",
            ANY,
            parse(RegionForm.class, "{latitude: 2, longitude: 2, failure_domain: 'eu'}"));
    assertThat(scenario.effects(policy("other_domains: 'manual'")))
        .contains("needs approval. That now applies to b.");
    scenario.save(policy("other_domains: 'manual', synchronous_goal: 'domain'"));
    assertConflict(merge, "outside the failure domain of a");

    scenario.save(policy("synchronous_goal: 'node'"));
    assertThat(scenario.effects(merge)).contains("No standby needs approval");
  }

  @Test
  void omittingAFieldRemovesNoApproval() {
    scenario.save(policy("other_domains: 'manual'"));
    assertThat(scenario.effects(replace("c", "eu", "promotion: 'manual'")))
        .contains("c will be promoted only on approval");
    scenario.save(replace("c", "eu", "promotion: 'manual'"));

    for (InventoryEdit edit :
        List.of(policy(""), replace("c", "eu", ""), importClusters(false, "{name: 'orders'}"))) {
      assertThat(scenario.effects(edit)).isEmpty();
    }
  }

  @Test
  void refusesToRemoveTheLastStandby() {
    scenario.save(delete("c"));

    assertConflict(delete("b"), "so they would stop");
    scenario.save(policy("on_no_standby: 'continue'"));
    assertConflict(delete("b"), "so they would exist only there");
    scenario.primary(List.of());
    assertThat(scenario.effects(delete("b"))).contains("No standby can confirm");
  }

  @Test
  void refusesAGoalThatOnlyAStoppedStandbyMeets() {
    scenario.save(policy("synchronous_goal: 'node'"));
    scenario.primary(List.of("c"), "c");

    assertConflict(policy("synchronous_goal: 'region'"), "would wait for b");
    assertConflict(delete("c"), "would wait for b");
    assertThat(scenario.effects(policy("synchronous_goal: 'region', on_no_standby: 'continue'")))
        .contains("commits continue");
  }

  @Test
  void acceptsAFirstRemoteStandbyThatStillAwaitsItsData() {
    scenario.save(delete("b"));
    scenario.primary(List.of("c"), "c");

    assertThat(scenario.effects(add("d", "us", "")))
        .contains("wait for d, once such a standby has caught up");
  }

  @Test
  void refusesToRenameAStandbyWhileCommitsWaitForNames() {
    InventoryEdit rename =
        replaceNodes(node("a", "eu", ""), node("b", "us", ""), node("c2", "eu", "host: 'c'"));

    assertConflict(rename, "c cannot be renamed to c2");
    scenario.save(policy("synchronous_goal: 'none'"));
    scenario.primary(List.of(), "b", "c");
    assertThat(scenario.assess(rename).cleanups()).isEmpty();
  }

  @Test
  void refusesToLeaveAPromotedStandbyWithoutConfirmations() {
    scenario.save(delete("c"));

    assertConflict(replace("a", "eu", "promotion: 'never'"), "After a failover to b");
  }

  @Test
  void keepsRespondingStandbysWhileThePrimaryIsDown() {
    scenario.servers.remove("a");

    assertConflict(delete("c"), "First restore the primary, or fail over");
    scenario.servers.remove("c");
    assertThat(scenario.effects(delete("c")))
        .contains("leftover: c keeps", "failover release --host c:5432");
  }

  @Test
  void refusesToDeleteTheListedStandbyOfAPausedCluster() {
    scenario.save(new InventoryEdit.Pause("orders", true, "test"));

    assertConflict(delete("b"), "First resume the cluster");
  }

  @Test
  void refusesToDeleteAManuallyPromotedNode() {
    scenario.servers.remove("a");
    scenario.plainServer("c", "1", false);

    assertConflict(delete("c"), "c is the only node of orders that accepts writes");
  }

  @Test
  void deletionCleansThePrimaryFirstAndKeepsUsersSlots() {
    String logicalCopy = "failover_copy_" + "0".repeat(32);
    scenario.standby("b", List.of("a"), "slot_c", "backup", logicalCopy);

    assertThat(scenario.assess(new InventoryEdit.DeleteCluster("orders", ANY)).cleanups())
        .map(it -> it.node().name() + " " + it.list() + " " + it.slots())
        .containsExactly("a true []", "b true [slot_c, " + logicalCopy + "]", "c true [slot_b]");
  }

  @Test
  void deletionKeepsTheSlotOfADisconnectedStandby() {
    scenario.primary(List.of("b"), "b");

    assertThat(scenario.effects(new InventoryEdit.DeleteCluster("orders", ANY)))
        .contains(
            "leftover: a keeps the inactive slot slot_c", "pg_drop_replication_slot('slot_c')");
  }

  @Test
  void deletionChangesNoServerUnlessTheClusterIsKnownToBeOurs() {
    scenario.ours = false;
    InventoryEdit deletion = new InventoryEdit.DeleteCluster("orders", ANY);

    assertThat(scenario.assess(deletion).cleanups()).isEmpty();
    assertThat(scenario.effects(deletion)).contains("leftover: a keeps");
  }

  @Test
  void renamingAClusterKeepsItsLists() {
    InventoryEdit rename =
        importClusters(
            true,
            "{name: 'sales', nodes: [%s, %s, %s]}"
                .formatted(
                    node("a", "eu", "role: 'primary'"), node("b", "us", ""), node("c", "eu", "")));

    assertThat(scenario.assess(rename).cleanups()).isEmpty();
  }

  @Test
  void omittedSafeguardsKeepTheirValues() {
    scenario.save(
        policy(
            "automatic_failover: false, approval_required: true, observers_required: 2, slot_limit_bytes: 0"));
    DeclaredCluster protectedCluster = scenario.save(replace("c", "eu", "promotion: 'never'"));

    assertThat(
            scenario.save(
                importClusters(false, "{name: 'orders', nodes: [" + node("c", "eu", "") + "]}")))
        .isEqualTo(protectedCluster);
    assertThat(scenario.save(policy(""))).isEqualTo(protectedCluster);
  }

  @Test
  void importEndsNoPauseOrMaintenance() {
    scenario.save(new InventoryEdit.Pause("orders", true, "test"));
    DeclaredCluster suspended =
        scenario.save(new InventoryEdit.Maintenance("orders", "c", true, "test"));
    InventoryEdit oldExport =
        importClusters(
            false,
            "{name: 'orders', paused: false, nodes: ["
                + node("c", "eu", "maintenance: false")
                + "]}");

    assertThat(scenario.effects(oldExport))
        .contains("The cluster stays paused", "c stays in maintenance");
    assertThat(scenario.save(oldExport)).isEqualTo(suspended);
    assertThat(
            scenario.save(
                replaceNodes(node("a", "eu", ""), node("b", "us", ""), node("c", "eu", ""))))
        .isEqualTo(suspended);
  }

  private void assertInvalid(InventoryEdit edit, String reason) {
    assertThatThrownBy(() -> scenario.assess(edit))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining(reason);
  }

  private void assertConflict(InventoryEdit edit, String reason) {
    assertThatThrownBy(() -> scenario.assess(edit))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining(reason);
  }
}
