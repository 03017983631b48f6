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

/** Words by which regions and clusters are filtered: declared, kept, exported, told apart. */
class TagsTest {
  private static final List<String> SORTED = List.of("production", "team:payments", "tier-1");

  private final VersionedInventory known = tagged(List.of("tier-1", "production", "team:payments"));

  private static VersionedInventory tagged(List<String> tags) {
    InventoryForm orders = Inventories.ordersForm();
    DeclaredInventory inventory =
        InventoryEditPlanner.draft(new InventoryEdit.Import(orders, false), Inventories.empty())
            .after();
    VersionedInventory untagged =
        new VersionedInventory(inventory, Map.of("eu-west-1", 3L), Map.of("orders", 7L));
    DeclaredInventory after = InventoryEditPlanner.draft(importing(tags), untagged).after();
    return new VersionedInventory(after, untagged.regionVersions(), untagged.clusterVersions());
  }

  private static InventoryEdit importing(List<String> tags) {
    return new InventoryEdit.Import(
        new InventoryForm(
            List.of(new RegionForm("eu-west-1", "Somewhere", 53.3, -6.2, null, tags)),
            List.of(new ClusterForm("orders", null, null, tags, null))),
        false);
  }

  private DeclaredCluster orders(InventoryEdit edit) {
    return InventoryEditPlanner.draft(edit, known).after().cluster("orders").orElseThrow();
  }

  @Test
  void standSortedInBoth() {
    assertThat(known.region("eu-west-1").tags()).isEqualTo(SORTED);
    assertThat(known.cluster("orders").tags()).isEqualTo(SORTED);
  }

  @Test
  void inAnotherOrderAreTheSame() {
    assertThat(InventoryEditPlanner.draft(importing(SORTED.reversed()), known).changesAnything())
        .isFalse();
  }

  @Test
  void areExportedAndImportedAgain() {
    InventoryForm exported = known.inventory().toForm();
    assertThat(
            InventoryEditPlanner.draft(
                    new InventoryEdit.Import(exported, true), Inventories.empty())
                .after())
        .isEqualTo(known.inventory());
  }

  @Test
  void areNoneWhereADocumentHasNone() {
    InventoryEdit untagged = new InventoryEdit.Import(Inventories.ordersForm(), false);
    assertThat(orders(untagged).tags()).isEmpty();
    assertThat(InventoryEditPlanner.draft(untagged, known).changes())
        .contains(
            new InventoryChange(
                InventoryChange.What.REGION,
                "eu-west-1",
                InventoryChange.Action.CHANGED,
                List.of(new FieldChange("tags", SORTED, List.of()))));
  }

  static List<InventoryEdit> editsOfSomethingElse() {
    return List.of(
        new InventoryEdit.ReplacePolicy("orders", 7, PolicyForm.EMPTY),
        new InventoryEdit.Pause("orders", true, "why"),
        new InventoryEdit.Maintenance("orders", "n2", true, "why"),
        new InventoryEdit.CreateNode("orders", node("n3", "standby", "db3")),
        new InventoryEdit.ReplaceNode("orders", "n2", 7, node("n2", "standby", "db9")),
        new InventoryEdit.DeleteNode("orders", "n2", 7));
  }

  @ParameterizedTest
  @MethodSource("editsOfSomethingElse")
  void stayWhateverElseOfTheClusterIsEdited(InventoryEdit edit) {
    assertThat(orders(edit).tags()).isEqualTo(SORTED);
  }

  @Test
  void mayBeSixteenOfFortyCharactersEach() {
    List<String> most =
        IntStream.range(10, 26).mapToObj(i -> i + "-_:.abcxyz" + "0".repeat(28)).toList();
    assertThat(most).allSatisfy(tag -> assertThat(tag).hasSize(40)).hasSize(16);
    assertThat(orders(importing(most)).tags()).isEqualTo(most);
  }
}
