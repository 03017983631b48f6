package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What standbys and subscribers would miss after a failover. */
class StandbyFindingsTest {
  private final TestCluster cluster = TestCluster.healthy();
  private final Answers servers = new Answers(cluster);

  @Test
  void suggestsGrantWhenSlotsCannotBeCreated() {
    servers.lacksPrivileges("keep-slots").set("beta", "primary_slot_name", "beta");

    assertThat(servers.findings("slots-missing"))
        .extracting(Finding::statement)
        .containsExactly("/* on the primary */ GRANT keep-slots;");
  }

  @Test
  void suggestedSlotLimitCoversExistingSlotsAndAllNodes() {
    servers
        .set("beta", "primary_slot_name", "beta")
        .set("gamma", "max_replication_slots", "2")
        .addFact("gamma", Kind.SLOT, "barman", "", "")
        .addFact("gamma", Kind.LOGICAL_SLOT, "cdc", "shop", "ready");

    assertThat(servers.findings("slots-missing"))
        .extracting(Finding::statement)
        .containsExactly("/* then restart it */ ALTER SYSTEM SET max_replication_slots = 5;");
  }

  @Test
  void aStandbyThatIsNeverPromotedNeedsNoSlots() {
    cluster.neverPromote("gamma");
    servers.lacksPrivileges("keep-slots").set("beta", "primary_slot_name", "beta");

    assertThat(servers.findings("slots-missing")).isEmpty();
  }

  @Test
  void standbyInMaintenanceNeedsNoSlots() {
    cluster.maintenance("gamma");
    servers.lacksPrivileges("keep-slots").set("beta", "primary_slot_name", "beta");

    assertThat(servers.findings("slots-missing")).isEmpty();
  }

  @Test
  void standbySlotMustHaveSameNameAsBackupSlot() {
    servers
        .addFact("alpha", Kind.SLOT, "barman", "", "used")
        .addFact("beta", Kind.SLOT, "another", "", "")
        .addFact("gamma", Kind.SLOT, "barman", "", "");

    assertThat(servers.findings()).containsExactly("other-slot-stays beta");
  }

  @Test
  void standbysLogicalSlotMustHaveSameNameAndBeReady() {
    servers
        .addFact("alpha", Kind.LOGICAL_SLOT, "cdc", "shop", "")
        .addFact("beta", Kind.LOGICAL_SLOT, "cdc", "shop", "")
        .addFact("gamma", Kind.LOGICAL_SLOT, "another", "shop", "ready");

    assertThat(servers.findings())
        .containsExactlyInAnyOrder("logical-slot-stays beta", "logical-slot-stays gamma");
  }

  @Test
  void reportsOnlySlotsThatWouldBlockSubscribers() {
    servers
        .set("beta", "synchronized_standby_slots", "beta, gamma")
        .addFact("beta", Kind.SLOT, "gamma", "", "");

    assertThat(servers.findings("subscribers-would-wait"))
        .singleElement()
        .satisfies(it -> assertThat(it.consequence()).endsWith("makes them wait for beta."));
  }

  @Test
  void commandThatWouldStopOnlyCandidateIsClusterWideFinding() {
    cluster.neverPromote("gamma");
    servers.addFact("beta", Kind.FATAL_COMMAND, "restore_command", "", "");

    assertThat(servers.findings()).contains("command-ends-standby");
  }

  @ParameterizedTest
  @ValueSource(strings = {"alpha", "beta"})
  void comparesCollationVersionsOnlyWhenBothAreKnown(String nodeName) {
    assertThat(servers.addFact(nodeName, Kind.LOCALES, "2.36", "", "").findings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"999, true", "1000, false", "'', false"})
  void reportsMissingWalOnlyWhenStandbyIsBehindOldestSegment(String position, boolean walRemoved) {
    servers
        .removeFacts("beta", Kind.RECEIVER)
        .addFact("beta", Kind.POSITION, position, "", "")
        .addFact("alpha", Kind.OLDEST_WAL, "1000", "", "");

    assertThat(servers.findings().contains("wal-gone beta")).isEqualTo(walRemoved);
  }

  @Test
  void requiresPasswordEntriesOnlyForPromotableNodes() {
    servers.addFact("gamma", Kind.PASSWORD_LINE, "alpha", "5432", "");
    assertThat(servers.findings("no-password-line"))
        .singleElement()
        .satisfies(it -> assertThat(it.consequence()).endsWith("has no entry for beta:5432."));

    cluster.neverPromote("beta");
    assertThat(servers.findings("no-password-line")).isEmpty();
  }

  /** A node's name is its host here. */
  @ParameterizedTest
  @ValueSource(strings = {"localhost", "127.0.0.1"})
  void singleHostClusterNeedsNoRemoteReplicationEntry(String host) {
    cluster.withNode(host);
    servers.addFact("beta", Kind.NO_REPLICATION_ENTRY, "", "", "");

    assertThat(servers.findings()).noneMatch(finding -> finding.startsWith("not-followed"));
  }
}
