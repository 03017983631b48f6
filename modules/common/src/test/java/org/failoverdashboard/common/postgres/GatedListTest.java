package org.failoverdashboard.common.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class GatedListTest {
  private static final GatedList LIST = new GatedList("db2", List.of("db3", "db1"), 4 << 20);

  /** The setting and the recorded names are stored data. */
  @Test
  void settingNeedsTwoConfirmationsOnlyWithALocalStandby() {
    assertThat(LIST.setting())
        .isEqualTo(
            "ANY 2 (\"db1\", \"db2\", \"db3\", \"failover-dashboard: gate 4194304 2 6885f3706eee\", \"failover-dashboard: managed\")");
    assertThat(new GatedList(null, List.of("db3"), 1).setting()).startsWith("ANY 1 (\"db3\", ");
  }

  @Test
  void listIsRestoredFromItsSettingOrItsNamesInAnyOrder() {
    assertThat(GatedList.parse(LIST.setting())).contains(LIST);
    assertThat(ManagedStandbyNames.of(LIST.names().reversed())).isEqualTo(LIST.setting());
  }

  @Test
  void gateIsNoStandbyOfAManagedList() {
    assertThat(ManagedStandbyNames.standbys(LIST.setting())).containsExactly("db1", "db2", "db3");
    assertThat(ManagedStandbyNames.requiredStandbys(LIST.setting())).containsExactly("db1", "db3");
  }

  @Test
  void everyChangeRenamesTheGate() {
    assertThat(
            Stream.of(
                LIST,
                new GatedList("db2", List.of("db1", "db3"), 1 << 20),
                new GatedList("db2", List.of("db1", "db4"), 4 << 20),
                new GatedList("db1", List.of("db2", "db3"), 4 << 20),
                new GatedList(null, List.of("db1", "db2", "db3"), 4 << 20)))
        .map(GatedList::gateName)
        .doesNotHaveDuplicates();
  }

  @Test
  void editedSettingHasNoGate() {
    assertThat(
            Stream.of(
                LIST.setting().replace("ANY 2", "ANY 1"),
                LIST.setting().replace("db3", "db4"),
                LIST.setting().replace("\"db1\", ", ""),
                LIST.setting().replace("4194304 2", "4194304 9")))
        .allSatisfy(setting -> assertThat(GatedList.parse(setting)).isEmpty());
  }

  @Test
  void largestLimitFitsAnApplicationName() {
    GatedList list = new GatedList("db1", List.of("db2"), 999_999_999_999_999_999L);

    assertThat(list.gateName()).hasSizeLessThanOrEqualTo(63);
    assertThat(GatedList.parse(list.setting())).contains(list);
  }
}
