package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Test;

/** Tests the adopt and commit-alone operations. */
class PrimaryReconcilerRequestTest {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
  private final ClusterSupervisor supervisor = room.supervisor();

  PrimaryReconcilerRequestTest() {
    room.servers.down.clear();
  }

  /** The records refuse an intent of any other term. */
  @Test
  void adoptionFencesOtherWritersInTheNewTerm() throws InterruptedException {
    room.seen.writes("gamma", 1100, 2);

    order(PendingOperation.Kind.ADOPT, "gamma");

    assertThat(room.servers.log).containsExactly("fence alpha");
    assertThat(room.records.fencedIn).containsExactly(8L);
  }

  @Test
  void unfencesTheAdoptedNodeAfterOthersAreFenced() throws InterruptedException {
    fencedBesideBeta();
    room.onLook = () -> room.seen.readOnly("beta", 1100, 2);

    order(PendingOperation.Kind.ADOPT, "alpha");

    assertThat(room.servers.log).containsExactly("fence beta", "lift alpha");
  }

  @Test
  void doesNotUnfenceInAnUnmonitoredCluster() throws InterruptedException {
    fencedBesideBeta();
    room.onLook = () -> room.blind = true;

    order(PendingOperation.Kind.ADOPT, "alpha");

    assertThat(room.servers.log).containsExactly("fence beta");
  }

  @Test
  void doesNotUnfenceWhileAnotherWriterRemains() throws InterruptedException {
    fencedBesideBeta();
    room.servers.failing.add("fence beta");

    order(PendingOperation.Kind.ADOPT, "alpha");

    assertThat(room.records.log).contains("adopt");
    assertThat(room.servers.log).isEmpty();
  }

  /** Each try takes a term. */
  @Test
  void retriesAFailedAdoptionAfterOneSecond() throws InterruptedException {
    room.records.down.add("carry out adoption-ordered");
    order(PendingOperation.Kind.ADOPT, "alpha");
    room.records.down.clear();

    order(PendingOperation.Kind.ADOPT, "alpha");
    assertThat(room.records.log).containsExactly("adopt");

    room.advance(Duration.ofSeconds(1));
    order(PendingOperation.Kind.ADOPT, "alpha");
    assertThat(room.records.log).containsExactly("adopt", "adopt", "carry out adoption-ordered");
  }

  @Test
  void commitAloneProbesUntilTheSettingApplies() throws InterruptedException {
    room.diagnosed = Kind.COMMITS_STALLED;
    Queue<String> takenUp = new ArrayDeque<>(List.of("ANY 1 (*)", "ANY 1 (*)", ""));
    room.onLook = () -> room.seen.synchronous(takenUp.remove()).writes("alpha", 1000);

    order(PendingOperation.Kind.COMMIT_ALONE, "alpha");

    assertThat(room.probed).hasSize(3).containsOnly(List.of("alpha"));
    assertThat(room.records.log).containsExactly("carry out lone-commits-ordered");
  }

  @Test
  void commitAloneTimesOutAfterFiveSeconds() throws InterruptedException {
    room.diagnosed = Kind.COMMITS_STALLED;
    long ordered = room.nanos;

    order(PendingOperation.Kind.COMMIT_ALONE, "alpha");

    assertThat(Duration.ofNanos(room.nanos - ordered)).isEqualTo(Duration.ofSeconds(5));
    assertThat(room.records.log).isEmpty();
  }

  @Test
  void failsOverAtOnceIfThePrimaryDiesDuringCommitAlone() throws InterruptedException {
    room.diagnosed = Kind.COMMITS_STALLED;
    room.onLook = () -> room.seen = TestCluster.dead();
    long ordered = room.nanos;

    order(PendingOperation.Kind.COMMIT_ALONE, "alpha");
    assertThat(Duration.ofNanos(room.nanos - ordered)).as("one look").hasMillis(10);

    room.diagnosed = null;
    supervisor.evaluate();

    assertThat(room.records.log).startsWith("claim");
  }

  @Test
  void refusesCommitAloneWhenNoCommitWaits() throws InterruptedException {
    order(PendingOperation.Kind.COMMIT_ALONE, "alpha");

    assertThat(room.records.log).containsExactly("refuse nothing-waits");
    assertThat(room.servers.log).isEmpty();
  }

  private void fencedBesideBeta() {
    room.seen
        .writes("beta", 1100, 2)
        .synchronous(FencingStandbyNames.encode("ANY 1 (alpha, beta, gamma)", 7))
        .readOnly("alpha", 1000, 1);
  }

  private void order(PendingOperation.Kind kind, String target) throws InterruptedException {
    supervisor.submit(room.order(kind, target, "it has to be"));
    supervisor.evaluate();
  }
}
