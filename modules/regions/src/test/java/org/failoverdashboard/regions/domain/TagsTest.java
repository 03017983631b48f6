package org.failoverdashboard.regions.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.regions.domain.Inventories.node;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryChange;
import org.failoverdashboard.regions.api.edits.InventoryChange.FieldChange;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how the tags of regions and clusters are declared, stored, exported and compared. */
class TagsTest {
  private static final List<String> SORTED_TAGS = List.of("production", "team:payments", "tier-1");

  private final VersionedInventory stored =
      inventoryWithTags(List.of("tier-1", "production", "team:payments"));

  private static VersionedInventory inventoryWithTags(List<String> tags) {
    InventoryForm ordersForm = Inventories.ordersForm();
    DeclaredInventory inventory =
        InventoryEditPlanner.draft(new InventoryEdit.Import(ordersForm, false), Inventories.empty())
            .after();
    VersionedInventory untagged =
        new VersionedInventory(inventory, Map.of("eu-west-1", 3L), Map.of("orders", 7L));
    DeclaredInventory after = InventoryEditPlanner.draft(importWithTags(tags), untagged).after();
    return new VersionedInventory(after, untagged.regionVersions(), untagged.clusterVersions());
  }

  private static InventoryEdit importWithTags(List<String> tags) {
    return new InventoryEdit.Import(
        new InventoryForm(
            List.of(new RegionForm("eu-west-1", "Somewhere", 53.3, -6.2, null, tags)),
            List.of(new ClusterForm("orders", null, null, tags, null))),
        false);
  }

  private DeclaredCluster ordersAfter(InventoryEdit edit) {
    return InventoryEditPlanner.draft(edit, stored).after().cluster("orders").orElseThrow();
  }

  @Test
  void sortsRegionAndClusterTags() {
    assertThat(stored.region("eu-west-1").tags()).isEqualTo(SORTED_TAGS);
    assertThat(stored.cluster("orders").tags()).isEqualTo(SORTED_TAGS);
  }

  @Test
  void reorderingTagsIsNoChange() {
    assertThat(
            InventoryEditPlanner.draft(importWithTags(SORTED_TAGS.reversed()), stored)
                .changesAnything())
        .isFalse();
  }

  @Test
  void tagsSurviveExportAndImport() {
    InventoryForm exported = stored.inventory().toForm();
    assertThat(
            InventoryEditPlanner.draft(
                    new InventoryEdit.Import(exported, true), Inventories.empty())
                .after())
        .isEqualTo(stored.inventory());
  }

  @Test
  void importWithoutTagsClearsThem() {
    InventoryEdit untaggedImport = new InventoryEdit.Import(Inventories.ordersForm(), false);
    assertThat(ordersAfter(untaggedImport).tags()).isEmpty();
    assertThat(InventoryEditPlanner.draft(untaggedImport, stored).changes())
        .contains(
            new InventoryChange(
                InventoryChange.What.REGION,
                "eu-west-1",
                InventoryChange.Action.CHANGED,
                List.of(new FieldChange("tags", SORTED_TAGS, List.of()))));
  }

  static List<InventoryEdit> unrelatedEdits() {
    return List.of(
        new InventoryEdit.ReplacePolicy("orders", 7, PolicyForm.EMPTY),
        new InventoryEdit.Pause("orders", true, "why"),
        new InventoryEdit.Maintenance("orders", "n2", true, "why"),
        new InventoryEdit.CreateNode("orders", node("n3", "standby", "db3")),
        new InventoryEdit.ReplaceNode("orders", "n2", 7, node("n2", "standby", "db9")),
        new InventoryEdit.DeleteNode("orders", "n2", 7));
  }

  @ParameterizedTest
  @MethodSource("unrelatedEdits")
  void unrelatedClusterEditsKeepTags(InventoryEdit edit) {
    assertThat(ordersAfter(edit).tags()).isEqualTo(SORTED_TAGS);
  }

  @Test
  void acceptsSixteenTagsOfFortyCharacters() {
    List<String> maxTags =
        IntStream.range(10, 26).mapToObj(i -> i + "-_:.abcxyz" + "0".repeat(28)).toList();
    assertThat(maxTags).allSatisfy(tag -> assertThat(tag).hasSize(40)).hasSize(16);
    assertThat(ordersAfter(importWithTags(maxTags)).tags()).isEqualTo(maxTags);
  }
}
