package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.plan.Results.assertCompleted;

import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What keeps the old primary from acknowledging writes during a failover. */
final class FailoverFenceTest extends DeadPrimary {
  /** An earlier leader intended to promote it, and the old primary is there again. */
  @Test
  void fencesFormerPrimaryWhenResumingPromotion() throws InterruptedException {
    world.server("alpha").down = false;
    world.promotingNode = cluster.node("beta").id();
    world.server("beta").upstream = "";

    assertCompleted(failover().resume(world.progress(claim(cluster))));

    assertThat(world.log).containsSubsequence("fence alpha", "promote beta");
  }

  @Test
  void cancelsFencingBeforeRollback() throws InterruptedException {
    world.server("gamma").down = true;

    failover().resume(FailoverProgress.NONE);

    assertThat(world.log).containsSubsequence("cancelled [alpha]", "restore beta");
  }

  @Test
  void fencesReachablePrimaryBeforePromotion() throws InterruptedException {
    world.server("alpha").down = false;
    cluster.standbyNames("").maxLossBytes(1);

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.server("alpha").fenced).isTrue();
    assertThat(world.log)
        .containsSubsequence("record [FENCE]", "fence alpha", "promote beta", "published beta")
        .contains("fenced: alpha was made read-only, 3 of its sessions ended")
        .filteredOn("fence alpha"::equals)
        .as("once it is, it is")
        .hasSize(1);
  }

  @Test
  void fencesPrimaryThatReturnsDuringPromotion() throws InterruptedException {
    cluster.standbyNames("").maxLossBytes(1);
    world.afterIntent = () -> world.server("alpha").down = false;

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.server("alpha").fenced).isTrue();
    assertThat(world.log)
        .containsSubsequence(
            "record [PROMOTE, REPOINT, PROVE]", "fence alpha", "promote beta", "published beta")
        .contains("fenced: alpha was made read-only, 3 of its sessions ended");
  }

  @Test
  void fencesPrimaryThatReturnsDuringRepointing() throws InterruptedException {
    world.onCall("record PUBLISH beta", () -> world.server("alpha").down = false);

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.server("alpha").fenced).isTrue();
  }

  /** It has its writers back, and was lost before the switchover could end. */
  @Test
  void fencesReturningPrimaryWhenSwitchoverBecameFailover() throws InterruptedException {
    cluster.standbyNames("").maxLossBytes(1);
    world.afterIntent = () -> world.server("alpha").down = false;
    FailoverClaim switchoverClaim =
        new FailoverClaim(
            new UUID(0, 7), new UUID(0, 8), 8, cluster.topology(), 1, cluster.node("beta").id());

    Failover failover =
        new Failover(switchoverClaim, world, world, world, world, world, time, STEP_TIMEOUTS);
    assertCompleted(failover.resume(FailoverProgress.NONE));

    assertThat(world.log)
        .containsSubsequence("record [PROMOTE, REPOINT, PROVE]", "fence alpha", "promote beta");
  }

  /** Whether it did is not known: it refused connections when it was asked. */
  @Test
  void repeatsFenceOfPreviousLeaderWhenPrimaryReturns() throws InterruptedException {
    cluster.standbyNames("").maxLossBytes(1);
    world.intents.add("FENCE alpha");
    world.afterIntent = () -> world.server("alpha").down = false;

    assertCompleted(failover().resume(world.progress(claim(cluster))));

    assertThat(world.server("alpha").fenced).isTrue();
  }

  /** It may have done what was asked of it, and only its answer be missing. */
  @Test
  void rollbackWaitsForPossiblyFencedPrimary() throws InterruptedException {
    world.server("alpha").down = false;
    world.server("alpha").unresponsive = true;
    world.server("gamma").down = true;

    assertThat(failover().resume(FailoverProgress.NONE))
        .isInstanceOfSatisfying(
            FailoverResult.Suspended.class,
            end ->
                assertThat(end.reason())
                    .contains("too few WAL positions")
                    .endsWith("; the former primary may be fenced and could not be unfenced"));
    assertThat(world.log).contains("record [RESTORE, UNFENCE]");
  }

  /** A disk that is full, say, lets it be neither cut nor given anything back. */
  @Test
  void rollbackSkipsBrokenStandbyWhenPrimaryRecovers() throws InterruptedException {
    world.storedUpstreams.put(cluster.node("gamma").id(), "host=alpha");
    world.server("gamma").down = true;
    FailoverProgress progress = world.progress(claim(cluster));

    assertThat(failover().abort(progress, "proof-lost", "test reason"))
        .isEqualTo(
            new FailoverResult.Suspended(
                "test reason; not every standby could be reattached; failed on standby gamma refuses connections"));
    assertThat(failover().abort(progress, Failover.PRIMARY_BACK_RULE, "it is back"))
        .isInstanceOf(FailoverResult.Abandoned.class);
  }

  @Test
  void rollbackWaitsForControlDatabase() throws InterruptedException {
    world.databaseDown = true;

    assertThat(failover().abort(FailoverProgress.NONE, "primary-back", "it is back"))
        .isEqualTo(new FailoverResult.Suspended("the control database is down"));
  }

  @Test
  void reportsStoppedPrimaryAsFenced() throws InterruptedException {
    cluster.standbyNames("").maxLossBytes(1);

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.log)
        .contains("fenced: alpha refuses connections")
        .noneMatch(entry -> entry.startsWith("not fenced"));
  }

  /**
   * If it is partitioned together with its clients, the former primary keeps acknowledging their
   * writes.
   */
  @Test
  void quorumIsNotReportedAsFenceWithAsynchronousRoles() throws InterruptedException {
    cluster.withExemptions("ROLE app").maintenance("alpha");

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.log)
        .contains("not fenced: these do not wait for a standby: ROLE app")
        .noneMatch(entry -> entry.startsWith("fenced"));
  }

  /** They wait until a standby has written what they commit. */
  @Test
  void quorumCountsAsFenceWithRemoteWriteCommits() throws InterruptedException {
    cluster.withExemptions("ROLE batch (remote_write)").maintenance("alpha");

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.log).noneMatch(entry -> entry.startsWith("not fenced"));
  }

  @Test
  void reportsReachablePrimaryAsFencedOnceReadOnly() throws InterruptedException {
    cluster.withExemptions("ROLE batch (remote_write)").standbyNames("").maxLossBytes(1);
    world.server("alpha").down = false;

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.log).anyMatch(entry -> entry.startsWith("fenced: alpha was made read-only"));
  }

  /** Read-only is a default, which they may turn off, and no standby has to confirm them. */
  @ParameterizedTest
  @ValueSource(strings = {"", "ANY 1 (alpha, beta, gamma)"})
  void primaryIsNotReportedFencedWithAsynchronousRoles(String standbyNames)
      throws InterruptedException {
    cluster.withExemptions("ROLE app").standbyNames(standbyNames).maxLossBytes(1);
    world.server("alpha").down = false;

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.server("alpha").fenced).isTrue();
    assertThat(world.log)
        .contains("not fenced: these do not wait for a standby: ROLE app")
        .noneMatch(entry -> entry.startsWith("fenced"));
  }

  @Test
  void reportsNoFenceWithoutEvidence() throws InterruptedException {
    cluster.standbyNames("").maxLossBytes(1).maintenance("alpha");

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.log)
        .contains("not fenced: replication is asynchronous")
        .noneMatch(entry -> entry.startsWith("fenced"));
  }

  @Test
  void rollbackUnfencesPrimary() throws InterruptedException {
    world.server("alpha").down = false;
    world.server("gamma").down = true;

    FailoverResult end = failover().resume(FailoverProgress.NONE);

    assertThat(end).isInstanceOf(FailoverResult.Abandoned.class);
    assertThat(world.log)
        .containsSubsequence("fence alpha", "record [RESTORE, UNFENCE]", "lift alpha");
    assertThat(world.server("alpha").fenced).isFalse();
  }

  @Test
  void rollbackRemovesFenceOfPreviousLeader() throws InterruptedException {
    world.intents.add("FENCE alpha");

    FailoverResult end =
        failover().abort(world.progress(claim(cluster)), "primary-back", "it is back");
    assertThat(end).isInstanceOf(FailoverResult.Suspended.class);

    world.server("alpha").down = false;
    world.server("alpha").fenced = true;
    end = failover().abort(world.progress(claim(cluster)), "primary-back", "it is back");
    assertThat(end).isInstanceOf(FailoverResult.Abandoned.class);
    assertThat(world.server("alpha").fenced).isFalse();
  }
}
