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
    servers.lacks("keep-slots").set("beta", "primary_slot_name", "beta");

    assertThat(servers.found("slots-missing"))
        .extracting(Finding::statement)
        .containsExactly("/* on the primary */ GRANT keep-slots;");
  }

  @Test
  void suggestedSlotLimitCoversExistingSlotsAndAllNodes() {
    servers
        .set("beta", "primary_slot_name", "beta")
        .set("gamma", "max_replication_slots", "2")
        .says("gamma", Kind.SLOT, "barman", "", "")
        .says("gamma", Kind.LOGICAL_SLOT, "cdc", "shop", "ready");

    assertThat(servers.found("slots-missing"))
        .extracting(Finding::statement)
        .containsExactly("/* then restart it */ ALTER SYSTEM SET max_replication_slots = 5;");
  }

  @Test
  void aStandbyThatIsNeverPromotedNeedsNoSlots() {
    cluster.neverPromote("gamma");
    servers.lacks("keep-slots").set("beta", "primary_slot_name", "beta");

    assertThat(servers.found("slots-missing")).isEmpty();
  }

  @Test
  void standbyInMaintenanceNeedsNoSlots() {
    cluster.maintenance("gamma");
    servers.lacks("keep-slots").set("beta", "primary_slot_name", "beta");

    assertThat(servers.found("slots-missing")).isEmpty();
  }

  @Test
  void backupSlotMustMatchByName() {
    servers
        .says("alpha", Kind.SLOT, "barman", "", "used")
        .says("beta", Kind.SLOT, "another", "", "")
        .says("gamma", Kind.SLOT, "barman", "", "");

    assertThat(servers.found()).containsExactly("other-slot-stays beta");
  }

  @Test
  void logicalSlotMustMatchByNameAndBeReady() {
    servers
        .says("alpha", Kind.LOGICAL_SLOT, "cdc", "shop", "")
        .says("beta", Kind.LOGICAL_SLOT, "cdc", "shop", "")
        .says("gamma", Kind.LOGICAL_SLOT, "another", "shop", "ready");

    assertThat(servers.found())
        .containsExactlyInAnyOrder("logical-slot-stays beta", "logical-slot-stays gamma");
  }

  @Test
  void reportsOnlySlotsThatWouldBlockSubscribers() {
    servers
        .set("beta", "synchronized_standby_slots", "beta, gamma")
        .says("beta", Kind.SLOT, "gamma", "", "");

    assertThat(servers.found("subscribers-would-wait"))
        .singleElement()
        .satisfies(it -> assertThat(it.consequence()).endsWith("makes them wait for beta."));
  }

  @Test
  void fatalCommandOnOnlyCandidateIsClusterWide() {
    cluster.neverPromote("gamma");
    servers.says("beta", Kind.FATAL_COMMAND, "restore_command", "", "");

    assertThat(servers.found()).contains("command-ends-standby");
  }

  @ParameterizedTest
  @ValueSource(strings = {"alpha", "beta"})
  void comparesCollationVersionsOnlyWhenBothAreKnown(String teller) {
    assertThat(servers.says(teller, Kind.LOCALES, "2.36", "", "").found()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"999, true", "1000, false", "'', false"})
  void reportsMissingWalOnlyWhenStandbyIsBehindOldestSegment(String position, boolean gone) {
    servers
        .silent("beta", Kind.RECEIVER)
        .says("beta", Kind.POSITION, position, "", "")
        .says("alpha", Kind.OLDEST_WAL, "1000", "", "");

    assertThat(servers.found().contains("wal-gone beta")).isEqualTo(gone);
  }

  @Test
  void requiresPasswordEntriesOnlyForPromotableNodes() {
    servers.says("gamma", Kind.PASSWORD_LINE, "alpha", "5432", "");
    assertThat(servers.found("no-password-line"))
        .singleElement()
        .satisfies(it -> assertThat(it.consequence()).endsWith("has no entry for beta:5432."));

    cluster.neverPromote("beta");
    assertThat(servers.found("no-password-line")).isEmpty();
  }

  /** A node's name is its host here. */
  @ParameterizedTest
  @ValueSource(strings = {"localhost", "127.0.0.1"})
  void singleHostClusterNeedsNoRemoteReplicationEntry(String host) {
    cluster.joined(host);
    servers.says("beta", Kind.STREAMS_TO_NOBODY, "", "", "");

    assertThat(servers.found()).noneMatch(found -> found.startsWith("not-followed"));
  }
}
