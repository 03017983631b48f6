package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.plan.Results.abandoned;
import static org.failoverdashboard.core.plan.Results.assertCompleted;
import static org.failoverdashboard.core.plan.Results.suspended;

import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the steps of a failover and how they are reported. */
final class FailoverTest extends DeadPrimary {
  private static final String QUORUM_FENCE_MESSAGE =
      "fenced: its synchronous standbys are detached, so no standby confirms its commits";

  @Test
  void promotesMostAdvancedStandbyAndRepointsOthers() throws InterruptedException {
    world.server("gamma").position = 1010;

    FailoverResult end = failover().resume(FailoverProgress.NONE);

    assertThat(end).isEqualTo(new FailoverResult.Completed(cluster.node("gamma")));
    assertThat(world.publishedPrimary).isEqualTo("gamma");
    assertThat(world.promotions).containsExactly("gamma");
    assertThat(world.server("beta").upstream).isEqualTo("host=gamma");
    assertThat(world.state).isEqualTo("COMPLETED");
  }

  @ParameterizedTest
  @CsvSource({"false, 1000, false", "true, 1000, true", "false, 990, true"})
  void lossIsUnverifiedIfThePrimaryMayHaveRunWithoutItsStandbys(
      boolean mayLive, long standbyPosition, boolean unverified) throws InterruptedException {
    world.server("beta").position = standbyPosition;
    world.server("gamma").position = standbyPosition;

    failover().continuing(claim(cluster).withPrimaryMayLive(mayLive)).resume(FailoverProgress.NONE);

    assertThat(world.promotions).hasSize(1);
    assertThat(world.lossUnverified).isEqualTo(unverified);
  }

  @Test
  void reportsNewTopologyToMonitoring() throws InterruptedException {
    failover().resume(FailoverProgress.NONE);

    assertThat(world.topologyUpdates)
        .containsExactlyInAnyOrder("leads beta", "gamma streams from beta");
  }

  @Test
  void reportsPhasesInOrder() throws InterruptedException {
    FailoverResult end = failover().resume(FailoverProgress.NONE);

    assertCompleted(end);
    assertThat(world.log)
        .containsSubsequence(
            "record DETACH",
            "cut beta",
            "cut gamma",
            QUORUM_FENCE_MESSAGE,
            "record [PROMOTE, REPOINT, PROVE]",
            "promote beta",
            "promoted beta",
            "prove beta",
            "writable beta",
            "record PUBLISH beta",
            "published beta",
            "cancelled [alpha]",
            "streaming again",
            "record COMPLETED");
  }

  @Test
  void reattachesStandbysWhenPromotionIsRefused() throws InterruptedException {
    world.server("gamma").down = true;

    FailoverResult end = failover().resume(FailoverProgress.NONE);

    assertThat(abandoned(end).rule()).isEqualTo("loss-not-allowed");
    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
    assertThat(world.promotions).isEmpty();
    assertThat(world.state).isEqualTo("ABANDONED");
  }

  /**
   * Unless the promotion was lossless, a node ahead of the new primary may hold the only copy of
   * some rows.
   */
  @Test
  void recordsLosslessPromotion() throws InterruptedException {
    failover().resume(FailoverProgress.NONE);
    assertThat(world.publishedLossless).isTrue();
  }

  @Test
  void doesNotRecordRiskyPromotionAsLossless() throws InterruptedException {
    world.publishedLossless = true;
    cluster.maintenance("gamma").maxLossBytes(1);
    failover().resume(FailoverProgress.NONE);
    assertThat(world.publishedLossless).isFalse();
  }

  @Test
  void failoverLeavesNodeInMaintenanceUnchanged() throws InterruptedException {
    cluster.maintenance("gamma").maxLossBytes(1);

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.server("gamma").upstream).isEqualTo("host=alpha");
  }

  /** Patroni was started there a moment ago, and restarts the primary. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void failoverIsAbandonedWhenAnotherFailoverManagerIsDetected(boolean sameSystemId)
      throws InterruptedException {
    world.server("gamma").manager = "Patroni";
    world.server("gamma").database = sameSystemId ? "db" : "another";
    cluster.maxLossBytes(1);

    FailoverResult end = failover().begin(queryUpstreams());

    assertThat(end)
        .isInstanceOf(
            sameSystemId ? FailoverResult.Abandoned.class : FailoverResult.Completed.class);
    if (sameSystemId) {
      assertThat(world.log).containsExactly("record ABANDONED");
    }
  }

  @Test
  void promotesStandbyThatRespondsAfterAFailedProbe() throws InterruptedException {
    world.server("gamma").position = 1010;

    FailoverResult end = failover().begin(queryUpstreams("gamma"));

    assertThat(end).isEqualTo(new FailoverResult.Completed(cluster.node("gamma")));
    assertThat(world.server("beta").upstream).isEqualTo("host=gamma");
    assertThat(world.publishedLossless).isTrue();
  }

  @Test
  void rollsBackWhenAStandbyWithAFailedProbeReportsAnotherManager() throws InterruptedException {
    world.server("gamma").manager = "Patroni";
    cluster.maxLossBytes(1);

    FailoverResult end = failover().begin(queryUpstreams("gamma"));

    assertThat(end)
        .isInstanceOfSatisfying(
            FailoverResult.Abandoned.class,
            it -> assertThat(it.rule()).isEqualTo(Failover.MANAGED_ELSEWHERE_RULE));
    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
    assertThat(world.log).contains("cut beta").doesNotContain("cut gamma");
  }

  private UpstreamQueries queryUpstreams(String... unresponsive) {
    Set<NodeId> ids =
        Stream.of(unresponsive).map(it -> cluster.node(it).id()).collect(Collectors.toSet());
    return UpstreamQueries.start(cluster.topology(), ids, world, world);
  }

  /** A node in maintenance may be unresponsive, so the failover does not wait for it. */
  @Test
  void queriesUpstreamOnceForEachStandbyNotInMaintenance() throws InterruptedException {
    cluster.maintenance("gamma").maxLossBytes(1);

    FailoverResult end = failover().begin(queryUpstreams());

    assertCompleted(end);
    assertThat(world.queriedNodes).containsExactly("beta");
  }

  /** Gamma's address serves another cluster by now, as after an upgrade to new servers. */
  @Test
  void skipsStandbyOfAnotherCluster() throws InterruptedException {
    cluster.maxLossBytes(1);
    world.server("gamma").database = "another";
    world.server("gamma").position = 2_000;

    assertThat(failover().resume(FailoverProgress.NONE))
        .isEqualTo(new FailoverResult.Completed(cluster.node("beta")));

    assertThat(world.server("gamma").upstream).isEqualTo("host=alpha");
    assertThat(world.log)
        .contains("failed DETACH gamma")
        .doesNotContain("cut gamma", "follow gamma");
  }

  @Test
  void doesNotRepointNodeWhoseSystemIdentifierChanged() throws InterruptedException {
    detachBothStandbys();
    world.server("gamma").database = "another";
    world.server("gamma").upstream = "host=elsewhere";
    world.promotingNode = cluster.node("beta").id();

    assertThat(failover().resume(world.progress(claim(cluster))))
        .isEqualTo(new FailoverResult.Completed(cluster.node("beta")));
    assertThat(world.server("gamma").upstream).isEqualTo("host=elsewhere");
    assertThat(world.log).contains("failed REPOINT gamma");
  }

  @Test
  void rollbackSkipsNodeWhoseSystemIdentifierChanged() throws InterruptedException {
    detachBothStandbys();
    world.server("gamma").database = "another";
    world.server("gamma").upstream = "host=elsewhere";

    assertThat(failover().abort(world.progress(claim(cluster)), "primary-back", "it is back"))
        .isInstanceOf(FailoverResult.Abandoned.class);

    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
    assertThat(world.server("gamma").upstream).isEqualTo("host=elsewhere");
    assertThat(world.log).contains("failed RESTORE gamma");
  }

  @Test
  void doesNotPromoteNodeWhoseSystemIdentifierChanged() throws InterruptedException {
    detachBothStandbys();
    world.server("beta").database = "another";
    world.promotingNode = cluster.node("beta").id();

    assertThat(suspended(failover().resume(world.progress(claim(cluster)))).reason())
        .contains("beta has a different system identifier than alpha");
    assertThat(world.promotions).isEmpty();
    assertThat(world.publishedPrimary).isNull();
  }

  /**
   * The detach was not recorded, and the primary may have changed since the standby last streamed.
   */
  @ParameterizedTest
  @CsvSource({
    "host=alpha user=copy,   host=alpha user=copy",
    "host=earlier user=copy, host='alpha' user='copy' port='5432'",
    "'',                     ''"
  })
  void usesStoredUpstreamForAlreadyDetachedStandby(String last, String expectedUpstream)
      throws InterruptedException {
    world.server("beta").upstream = "";
    world.lastUpstream = last;
    world.server("gamma").down = true;

    assertThat(failover().resume(FailoverProgress.NONE))
        .isInstanceOf(FailoverResult.Abandoned.class);

    assertThat(world.server("beta").upstream).isEqualTo(expectedUpstream);
  }

  @Test
  void reportsFailedStepAndContinues() throws InterruptedException {
    cluster.maxLossBytes(1);
    world.onCall("cut gamma", () -> world.server("gamma").down = true);

    failover().resume(FailoverProgress.NONE);

    assertThat(world.log).contains("failed DETACH gamma");
  }

  /** It turns towards beta when its replay has come to the end, maybe in an hour. */
  @Test
  void firstWriteDoesNotWaitForDelayedStandby() throws InterruptedException {
    world.server("gamma").replayBlocker =
        ReplayProgress.of(new Lsn(1000), new Lsn(1000), "Timeout/RecoveryApplyDelay", "1h")
            .heldUpBy();

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.log)
        .containsSubsequence("prove beta locally", "awaiting beta", "published beta", "prove beta");
  }

  @Test
  void publishesPrimaryWhenFirstWriteTimesOut() throws InterruptedException {
    world.standbysAcknowledge = false;

    FailoverResult end = failover().resume(FailoverProgress.NONE);

    assertThat(end).isEqualTo(new FailoverResult.Completed(cluster.node("beta")));
    assertThat(world.log)
        .containsSubsequence(
            "prove beta", "prove beta locally", "awaiting beta", "published beta", "prove beta")
        .doesNotContain("writable beta", "streaming again");
  }

  @Test
  void localWriteDoesNotCountAsAcknowledged() throws InterruptedException {
    world.synchronousDurability = NodeOperations.WriteDurability.LOCAL;

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.log)
        .containsSubsequence("prove beta", "prove beta locally", "awaiting beta")
        .doesNotContain("writable beta");
  }

  /** Its own settings may be others than its primary's were. */
  @Test
  void localWriteSufficesWithAsynchronousReplication() throws InterruptedException {
    cluster.standbyNames("ANY 1 (alpha, beta)");
    world.localDurability = NodeOperations.WriteDurability.ACKNOWLEDGED;

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.log)
        .containsSubsequence("prove beta locally", "writable beta", "streaming again")
        .doesNotContain("awaiting beta");
  }

  @Test
  void repeatsWriteCheckOnceStandbysAreStreaming() throws InterruptedException {
    world.standbysAcknowledge = false;
    world.onCall("record PUBLISH beta", () -> world.standbysAcknowledge = true);

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.log)
        .containsSubsequence(
            "awaiting beta", "published beta", "prove beta", "writable beta", "streaming again");
  }

  @Test
  void lateWriteCheckDoesNotExtendTheOutage() throws InterruptedException {
    world.standbysAcknowledge = false;
    world.onCall(
        "record PUBLISH beta",
        () -> {
          world.standbysAcknowledge = true;
          world.committingFor = Duration.ofSeconds(8);
        });

    failover().resume(FailoverProgress.NONE);

    assertThat(world.outageEndedAgo).hasSeconds(8);
    assertThat(world.log).doesNotContain("record AWAITS STANDBY");
  }
}
