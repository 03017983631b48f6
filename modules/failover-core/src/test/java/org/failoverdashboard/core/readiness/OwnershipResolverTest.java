package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.readiness.Answers.OURS;
import static org.failoverdashboard.core.readiness.Answers.THEIRS;

import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnershipResolverTest {
  private final Answers servers = new Answers(TestCluster.healthy());
  private final Cluster cluster = servers.cluster.cluster();
  private final OwnershipMarker own =
      new OwnershipMarker(OURS, cluster.id().value(), 0, cluster.term(), "two");

  @Test
  void markerRoundTrips() {
    assertThat(OwnershipMarker.parse(own.text())).contains(own);
    assertThat(OwnershipMarker.parse("held by failover-dashboard 2, in words of a later release"))
        .isEmpty();
  }

  @Test
  void writesMarkerWhenNoneExists() {
    assertThat(servers.acts().isMonitorOnly()).isFalse();
    assertThat(servers.acts().markerToWrite(cluster, "two")).contains(own);
  }

  /** As a trial does beside the installation that acts. */
  @Test
  void monitoringAloneWritesNoMarker() {
    Cluster watched = TestCluster.healthy().automaticFailover(false).cluster();

    assertThat(servers.acts().markerToWrite(watched, "two")).isEmpty();
    servers.entitled(new OwnershipRecord(OURS, 1, false, false, false));
    assertThat(servers.acts().markerToWrite(watched, "two")).isPresent();
    servers.entitled(OwnershipRecord.of(OURS).aboutToAct());
    assertThat(servers.acts().markerToWrite(watched, "two"))
        .as("something was ordered")
        .isPresent();
  }

  /** Whoever held it before our order would take the cluster for his again. */
  @Test
  void takeoverNumberSurvivesControlDatabaseLoss() {
    servers.holds("alpha", OURS, 2, cluster.term() - 1);

    assertThat(servers.acts().markerToWrite(cluster, "two"))
        .contains(new OwnershipMarker(OURS, cluster.id().value(), 2, cluster.term(), "two"));
  }

  /** Which observer of it leads is no matter. */
  @Test
  void rewritesOwnMarkerOnlyInLaterTerm() {
    servers.holds("alpha", OURS, 0, cluster.term());

    assertThat(servers.acts().markerToWrite(cluster, "two")).isEmpty();
    assertThat(
            servers
                .acts()
                .markerToWrite(cluster.withTerm(cluster.term() + 1, cluster.primary()), "two"))
        .isPresent();
  }

  @Test
  void identifiesOwnerOfEffectiveMarker() {
    assertThat(servers.acts().isOwnedHere()).isFalse();
    servers.holds("alpha", OURS, 0, 1);
    assertThat(servers.acts().isOwnedHere()).isTrue();
    servers.holds("beta", THEIRS, 1, 1);
    assertThat(servers.acts().isOwnedHere()).isFalse();
  }

  /** Nor on one of a switchover, by which the server has no writers for a moment. */
  @Test
  void skipsAlterSystemTestOnForeignOrBusyServers() {
    assertThat(servers.acts().idleServers()).as("watched by us").isEmpty();
    servers.holds("alpha", OURS, 0, 1);
    assertThat(servers.acts().idleServers()).hasSize(3);

    servers.entitled(OwnershipRecord.of(OURS).aboutToAct());
    assertThat(servers.acts().idleServers()).as("in a failover").isEmpty();
    servers.entitled(OwnershipRecord.of(OURS));
    servers.set("beta", "synchronous_standby_names", "\"failover-dashboard: nobody, fenced\"");
    assertThat(servers.acts().idleServers()).as("fenced").isEmpty();
    servers.set("beta", "synchronous_standby_names", "").holds("beta", THEIRS, 1, 1);
    assertThat(servers.acts().idleServers()).as("held elsewhere").isEmpty();
  }

  @Test
  void doesNotManageClusterOfAnotherInstallation() {
    servers.holds("beta", THEIRS, 0, 1);

    assertThat(servers.acts().isMonitorOnly()).isTrue();
    assertThat(servers.acts().markerToWrite(cluster, "two")).isEmpty();
    assertThat(servers.acts().nextTakeoverNumber()).contains(1);
  }

  /** An old primary that returns still says who held it before. */
  @Test
  void laterTakeoverWins() {
    servers.holds("alpha", OURS, 1, 1).holds("beta", THEIRS, 0, 7);
    assertThat(servers.acts().isMonitorOnly()).isFalse();

    servers.holds("gamma", THEIRS, 2, 7);
    assertThat(servers.acts().isMonitorOnly()).isTrue();
    assertThat(servers.acts().nextTakeoverNumber()).contains(3);
  }

  @Test
  void takeoverAppliesBeforeMarkerIsWritten() {
    servers.holds("alpha", THEIRS, 0, 1).entitled(new OwnershipRecord(OURS, 1, true, false, false));
    assertThat(servers.acts().markerToWrite(cluster, "two")).isPresent();
    assertThat(servers.acts().isMonitorOnly()).isTrue();

    servers.entitled(new OwnershipRecord(OURS, 1, false, false, false));
    assertThat(servers.acts().isMonitorOnly()).isFalse();
  }

  @Test
  void writesNoMarkerUnderExternalManager() {
    servers.says("alpha", Kind.MANAGER, "Patroni", "its sessions are there", "patronictl");

    assertThat(servers.acts().markerToWrite(cluster, "two")).isEmpty();
  }

  /** As in the middle of a restart that Patroni was ordered to make. */
  @Test
  void keepsKnownOwnerWhenNoServerResponds() {
    servers.says("beta", Kind.MANAGER, "Patroni", "its sessions are there", "patronictl");
    Optional<OwnershipResolver> before = Optional.of(servers.acts());
    Answers late = new Answers(TestCluster.healthy());
    assertThat(late.acts().withLastKnownOwner(before).isMonitorOnly())
        .as("they answer, and it is gone")
        .isFalse();

    late.refuses("alpha", "08006").refuses("beta", "08006").refuses("gamma", "08006");
    OwnershipResolver silent = late.acts().withLastKnownOwner(before);

    assertThat(silent.isMonitorOnly()).isTrue();
    assertThat(late.acts().withLastKnownOwner(Optional.of(silent)).isMonitorOnly()).isTrue();
  }

  /** The control database was restored, or lost its last second. */
  @Test
  void recoversLostTermFromMarkers() {
    long lost = cluster.term() + 1;
    servers.holds("beta", OURS, 0, lost);
    assertThat(servers.acts().publishedLater(cluster)).as("a standby only copied it").isEmpty();

    servers.silent("beta", Kind.SERVER).says("beta", Kind.SERVER, "primary", "150000", "failover");
    assertLater("beta");

    servers.holds("alpha", OURS, 0, lost);
    assertThat(servers.acts().publishedLater(cluster)).as("two say so").isEmpty();

    servers.set("alpha", "synchronous_standby_names", "\"failover-dashboard: nobody, fenced\"");
    assertLater("beta");
  }

  /** Since the backup the primary moved twice. */
  @Test
  void prefersLatestOfSeveralLostTerms() {
    servers.silent("beta", Kind.SERVER).says("beta", Kind.SERVER, "primary", "150000", "failover");

    servers.holds("beta", OURS, 0, cluster.term() + 1).holds("alpha", OURS, 0, cluster.term() + 2);

    assertLater("alpha");
  }

  @Test
  void knownTermIsNotRecoveredAgain() {
    servers.holds("alpha", OURS, 0, cluster.term());

    assertThat(servers.acts().publishedLater(cluster)).isEmpty();
  }

  @Test
  void ignoresTermsOfOtherInstallationsAndClusters() {
    long later = cluster.term() + 1;
    OwnershipMarker ofAnotherCluster = new OwnershipMarker(OURS, new UUID(0, 99), 0, later, "one");
    servers.holds("alpha", THEIRS, 0, later);
    servers.says("alpha", Kind.HOLD, ofAnotherCluster.text(), "", "");

    assertThat(servers.acts().publishedLater(cluster)).isEmpty();
  }

  @Test
  void skipsAlterSystemTestDuringMaintenance() {
    servers.holds("alpha", OURS, 0, 1).cluster.maintenance("gamma");

    assertThat(servers.acts().idleServers())
        .extracting(server -> server.node().name())
        .containsExactly("alpha", "beta");
  }

  @Test
  void keepsCachedClaimsPerServer() {
    Optional<OwnershipResolver> before = Optional.of(servers.holds("beta", THEIRS, 0, 1).acts());

    servers.refuses("alpha", "08006").refuses("beta", "08006").refuses("gamma", "08006");

    assertThat(servers.acts().withLastKnownOwner(before).servers())
        .filteredOn(server -> server.first(Kind.HOLD).isPresent())
        .extracting(server -> server.node().name())
        .containsExactly("beta");
  }

  /**
   * By this text it is seen whether somebody wrote there since: also what cannot be read counts.
   */
  @Test
  void listsMarkersOfNodeSorted() {
    servers
        .says("alpha", Kind.HOLD, "second", "", "")
        .says("alpha", Kind.HOLD, "first", "", "")
        .says("beta", Kind.HOLD, "elsewhere", "", "");

    assertThat(servers.acts().markersOn(servers.cluster.node("alpha"))).isEqualTo("first\nsecond");
  }

  /** Only such a one is worth being asked again. */
  @ParameterizedTest
  @CsvSource({"08001, true", "08006, true", "28P01, false"})
  void rejectedConnectionCountsAsResponse(String sqlState, boolean unanswered) {
    assertThat(servers.refuses("beta", sqlState).acts().servers())
        .extracting(ServerInspection::unanswered)
        .containsExactly(false, unanswered, false);
  }

  private void assertLater(String node) {
    assertThat(servers.acts().publishedLater(cluster))
        .hasValueSatisfying(server -> assertThat(server.node().name()).isEqualTo(node));
  }
}
