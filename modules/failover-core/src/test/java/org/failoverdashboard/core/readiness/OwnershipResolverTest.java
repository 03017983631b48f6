package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.readiness.Answers.OTHER_INSTALLATION;
import static org.failoverdashboard.core.readiness.Answers.OWN_INSTALLATION;

import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnershipResolverTest {
  private static final UUID RECOVERED = new UUID(-7, 7);

  private final Answers servers = new Answers(TestCluster.healthy());
  private final Cluster cluster = servers.cluster.cluster();
  private final OwnershipMarker ownMarker =
      new OwnershipMarker(OWN_INSTALLATION, cluster.id().value(), 0, cluster.term(), "two");

  @Test
  void recoveredInstallationReplacesItsPredecessorsMarker() {
    servers.withMarker("alpha", OWN_INSTALLATION, 2, cluster.term());
    servers.withOwnershipRecord(OwnershipRecord.of(RECOVERED, Set.of(OWN_INSTALLATION)));

    assertThat(servers.ownership().isMonitorOnly()).isFalse();
    OwnershipMarker marker = servers.ownership().markerToWrite(cluster, "two").orElseThrow();
    assertThat(marker.taken()).isEqualTo(3);

    servers.withMarker("beta", marker.installation(), marker.taken(), marker.term());
    assertThat(servers.ownership().markerToWrite(cluster, "two")).isEmpty();
    servers.withOwnershipRecord(
        new OwnershipRecord(OWN_INSTALLATION, 2, false, true, false, Set.of()));
    assertThat(servers.ownership().isMonitorOnly()).isTrue();
  }

  @Test
  void recoveredInstallationRestoresALaterTermBeforeItWritesAMarker() {
    servers.withMarker("alpha", OWN_INSTALLATION, 0, cluster.term() + 1);
    servers.withOwnershipRecord(OwnershipRecord.of(RECOVERED, Set.of(OWN_INSTALLATION)));

    assertThat(servers.ownership().publishedLater(cluster)).isPresent();
    assertThat(servers.ownership().markerToWrite(cluster, "two")).isEmpty();
  }

  @Test
  void recoveredInstallationRespectsAThirdInstallation() {
    servers.withMarker("beta", OWN_INSTALLATION, 0, cluster.term());
    servers.withMarker("alpha", new UUID(8, 8), 1, cluster.term());
    servers.withOwnershipRecord(OwnershipRecord.of(RECOVERED, Set.of(OWN_INSTALLATION)));

    assertThat(servers.ownership().isMonitorOnly()).isTrue();
    assertThat(servers.ownership().markerToWrite(cluster, "two")).isEmpty();
  }

  @Test
  void formattedOwnershipMarkerParsesToSameValue() {
    assertThat(OwnershipMarker.parse(ownMarker.text())).contains(ownMarker);
    assertThat(OwnershipMarker.parse("held by failover-dashboard 2, in words of a later release"))
        .isEmpty();
  }

  @Test
  void writesMarkerWhenNoneExists() {
    assertThat(servers.ownership().isMonitorOnly()).isFalse();
    assertThat(servers.ownership().markerToWrite(cluster, "two")).contains(ownMarker);
  }

  /** As a trial does beside the installation that acts. */
  @Test
  void writesNoOwnershipMarkerWhileOnlyMonitoring() {
    Cluster monitoredCluster = TestCluster.healthy().automaticFailover(false).cluster();

    assertThat(servers.ownership().markerToWrite(monitoredCluster, "two")).isEmpty();
    servers.withOwnershipRecord(
        new OwnershipRecord(OWN_INSTALLATION, 1, false, false, false, Set.of()));
    assertThat(servers.ownership().markerToWrite(monitoredCluster, "two")).isPresent();
    servers.withOwnershipRecord(OwnershipRecord.of(OWN_INSTALLATION).aboutToAct());
    assertThat(servers.ownership().markerToWrite(monitoredCluster, "two"))
        .as("something was ordered")
        .isPresent();
  }

  /** Otherwise the installation that owned the cluster before the takeover would claim it again. */
  @Test
  void takeoverNumberSurvivesControlDatabaseLoss() {
    servers.withMarker("alpha", OWN_INSTALLATION, 2, cluster.term() - 1);

    assertThat(servers.ownership().markerToWrite(cluster, "two"))
        .contains(
            new OwnershipMarker(OWN_INSTALLATION, cluster.id().value(), 2, cluster.term(), "two"));
  }

  /** A change of leader instance does not require a new marker. */
  @Test
  void rewritesOwnMarkerOnlyInLaterTerm() {
    servers.withMarker("alpha", OWN_INSTALLATION, 0, cluster.term());

    assertThat(servers.ownership().markerToWrite(cluster, "two")).isEmpty();
    assertThat(
            servers
                .ownership()
                .markerToWrite(cluster.withTerm(cluster.term() + 1, cluster.primary()), "two"))
        .isPresent();
  }

  @Test
  void identifiesOwnerOfEffectiveMarker() {
    assertThat(servers.ownership().isOwnedHere()).isFalse();
    servers.withMarker("alpha", OWN_INSTALLATION, 0, 1);
    assertThat(servers.ownership().isOwnedHere()).isTrue();
    servers.withMarker("beta", OTHER_INSTALLATION, 1, 1);
    assertThat(servers.ownership().isOwnedHere()).isFalse();
  }

  /** Nor on one of a switchover, by which the server has no writers for a moment. */
  @Test
  void skipsAlterSystemCheckOnBusyOrOtherInstallationsServers() {
    assertThat(servers.ownership().idleServers()).as("watched by us").isEmpty();
    servers.withMarker("alpha", OWN_INSTALLATION, 0, 1);
    assertThat(servers.ownership().idleServers()).hasSize(3);

    servers.withOwnershipRecord(OwnershipRecord.of(OWN_INSTALLATION).aboutToAct());
    assertThat(servers.ownership().idleServers()).as("in a failover").isEmpty();
    servers.withOwnershipRecord(OwnershipRecord.of(OWN_INSTALLATION));
    servers.set("beta", "synchronous_standby_names", "\"failover-dashboard: nobody, fenced\"");
    assertThat(servers.ownership().idleServers()).as("fenced").isEmpty();
    servers
        .set("beta", "synchronous_standby_names", "")
        .withMarker("beta", OTHER_INSTALLATION, 1, 1);
    assertThat(servers.ownership().idleServers()).as("held elsewhere").isEmpty();
  }

  @Test
  void doesNotManageClusterOfAnotherInstallation() {
    servers.withMarker("beta", OTHER_INSTALLATION, 0, 1);

    assertThat(servers.ownership().isMonitorOnly()).isTrue();
    assertThat(servers.ownership().markerToWrite(cluster, "two")).isEmpty();
    assertThat(servers.ownership().nextTakeoverNumber()).contains(1);
  }

  /** An old primary that returns still says who held it before. */
  @Test
  void installationWithLaterTakeoverOwnsCluster() {
    servers
        .withMarker("alpha", OWN_INSTALLATION, 1, 1)
        .withMarker("beta", OTHER_INSTALLATION, 0, 7);
    assertThat(servers.ownership().isMonitorOnly()).isFalse();

    servers.withMarker("gamma", OTHER_INSTALLATION, 2, 7);
    assertThat(servers.ownership().isMonitorOnly()).isTrue();
    assertThat(servers.ownership().nextTakeoverNumber()).contains(3);
  }

  @Test
  void takeoverAppliesBeforeMarkerIsWritten() {
    servers
        .withMarker("alpha", OTHER_INSTALLATION, 0, 1)
        .withOwnershipRecord(
            new OwnershipRecord(OWN_INSTALLATION, 1, true, false, false, Set.of()));
    assertThat(servers.ownership().markerToWrite(cluster, "two")).isPresent();
    assertThat(servers.ownership().isMonitorOnly()).isTrue();

    servers.withOwnershipRecord(
        new OwnershipRecord(OWN_INSTALLATION, 1, false, false, false, Set.of()));
    assertThat(servers.ownership().isMonitorOnly()).isFalse();
  }

  @Test
  void writesNoMarkerUnderExternalManager() {
    servers.addFact("alpha", Kind.MANAGER, "Patroni", "its sessions are there", "patronictl");

    assertThat(servers.ownership().markerToWrite(cluster, "two")).isEmpty();
  }

  /** As in the middle of a restart that Patroni was ordered to make. */
  @Test
  void keepsKnownOwnerWhenNoServerResponds() {
    servers.addFact("beta", Kind.MANAGER, "Patroni", "its sessions are there", "patronictl");
    Optional<OwnershipResolver> before = Optional.of(servers.ownership());
    Answers laterServers = new Answers(TestCluster.healthy());
    assertThat(laterServers.ownership().withLastKnownOwner(before).isMonitorOnly())
        .as("they answer, and it is gone")
        .isFalse();

    laterServers
        .refusesConnection("alpha", "08006")
        .refusesConnection("beta", "08006")
        .refusesConnection("gamma", "08006");
    OwnershipResolver resolver = laterServers.ownership().withLastKnownOwner(before);

    assertThat(resolver.isMonitorOnly()).isTrue();
    assertThat(laterServers.ownership().withLastKnownOwner(Optional.of(resolver)).isMonitorOnly())
        .isTrue();
  }

  /** The control database was restored, or lost its last second. */
  @Test
  void recoversLostTermFromMarkers() {
    long lostTerm = cluster.term() + 1;
    servers.withMarker("beta", OWN_INSTALLATION, 0, lostTerm);
    assertThat(servers.ownership().publishedLater(cluster))
        .as("a standby only copied it")
        .isEmpty();

    servers
        .removeFacts("beta", Kind.SERVER)
        .addFact("beta", Kind.SERVER, "primary", "150000", "failover");
    assertPublishedLater("beta");

    servers.withMarker("alpha", OWN_INSTALLATION, 0, lostTerm);
    assertThat(servers.ownership().publishedLater(cluster)).as("two say so").isEmpty();

    servers.set("alpha", "synchronous_standby_names", "\"failover-dashboard: nobody, fenced\"");
    assertPublishedLater("beta");
  }

  /** Since the backup the primary moved twice. */
  @Test
  void prefersLatestOfSeveralLostTerms() {
    servers
        .removeFacts("beta", Kind.SERVER)
        .addFact("beta", Kind.SERVER, "primary", "150000", "failover");

    servers
        .withMarker("beta", OWN_INSTALLATION, 0, cluster.term() + 1)
        .withMarker("alpha", OWN_INSTALLATION, 0, cluster.term() + 2);

    assertPublishedLater("alpha");
  }

  @Test
  void knownTermIsNotRecoveredAgain() {
    servers.withMarker("alpha", OWN_INSTALLATION, 0, cluster.term());

    assertThat(servers.ownership().publishedLater(cluster)).isEmpty();
  }

  @Test
  void ignoresTermsOfOtherInstallationsAndClusters() {
    long laterTerm = cluster.term() + 1;
    OwnershipMarker otherClusterMarker =
        new OwnershipMarker(OWN_INSTALLATION, new UUID(0, 99), 0, laterTerm, "one");
    servers.withMarker("alpha", OTHER_INSTALLATION, 0, laterTerm);
    servers.addFact("alpha", Kind.HOLD, otherClusterMarker.text(), "", "");

    assertThat(servers.ownership().publishedLater(cluster)).isEmpty();
  }

  @Test
  void skipsAlterSystemTestDuringMaintenance() {
    servers.withMarker("alpha", OWN_INSTALLATION, 0, 1).cluster.maintenance("gamma");

    assertThat(servers.ownership().idleServers())
        .extracting(server -> server.node().name())
        .containsExactly("alpha", "beta");
  }

  @Test
  void keepsLastKnownOwnershipMarkerPerServer() {
    Optional<OwnershipResolver> before =
        Optional.of(servers.withMarker("beta", OTHER_INSTALLATION, 0, 1).ownership());

    servers
        .refusesConnection("alpha", "08006")
        .refusesConnection("beta", "08006")
        .refusesConnection("gamma", "08006");

    assertThat(servers.ownership().withLastKnownOwner(before).servers())
        .filteredOn(server -> server.firstFact(Kind.HOLD).isPresent())
        .extracting(server -> server.node().name())
        .containsExactly("beta");
  }

  /** The text is compared to detect later writes, so it includes markers that cannot be parsed. */
  @Test
  void listsNodesOwnershipMarkersInSortedOrder() {
    servers
        .addFact("alpha", Kind.HOLD, "second", "", "")
        .addFact("alpha", Kind.HOLD, "first", "", "")
        .addFact("beta", Kind.HOLD, "elsewhere", "", "");

    assertThat(servers.ownership().markersOn(servers.cluster.node("alpha")))
        .isEqualTo("first\nsecond");
  }

  /** Only such a one is worth being asked again. */
  @ParameterizedTest
  @CsvSource({"08001, true", "08006, true", "28P01, false"})
  void rejectedConnectionCountsAsResponse(String sqlState, boolean unresponsive) {
    assertThat(servers.refusesConnection("beta", sqlState).ownership().servers())
        .extracting(ServerInspection::unanswered)
        .containsExactly(false, unresponsive, false);
  }

  private void assertPublishedLater(String node) {
    assertThat(servers.ownership().publishedLater(cluster))
        .hasValueSatisfying(server -> assertThat(server.node().name()).isEqualTo(node));
  }
}
