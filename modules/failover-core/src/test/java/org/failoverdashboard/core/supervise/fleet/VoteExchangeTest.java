package org.failoverdashboard.core.supervise.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class VoteExchangeTest {
  private final Room room = new Room();
  private final VoteExchange voteExchange = new VoteExchange(room, "here", room, room);
  private final TestCluster cluster = TestCluster.healthy();

  @ParameterizedTest
  @EnumSource(
      value = Kind.class,
      names = {"PRIMARY_UNREACHABLE"},
      mode = EnumSource.Mode.EXCLUDE)
  void skipsTheExchangeWhenOneVoteSuffices(Kind kind) {
    assertThat(votes(kind)).containsExactly(new InstanceVote("here", kind));
    assertThat(room.castVotes).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(
      value = Kind.class,
      names = {"WRITES_STALLED", "PRIMARY_DEAD"})
  void exchangesVotesOnEveryDecisionWhileAFailoverWaitsForThem(Kind kind) {
    cluster.observersRequired(2);

    votes(kind);
    assertThat(votes(kind)).contains(new InstanceVote("there", Kind.HEALTHY));

    assertThat(room.castVotes).containsExactly(kind, kind);
  }

  @Test
  void doesNotRepeatASuspicionOnEveryDecision() {
    cluster.observersRequired(2);

    votes(Kind.PRIMARY_SUSPECTED);
    votes(Kind.PRIMARY_SUSPECTED);

    assertThat(room.castVotes).hasSize(1);
  }

  @Test
  void skipsTheExchangeForAHealthyCluster() {
    cluster.observersRequired(2);

    votes(Kind.HEALTHY);

    assertThat(room.castVotes).isEmpty();
  }

  @Test
  void exchangesVotesPeriodicallyWhilePrimaryIsUnreachable() {
    assertThat(votes(Kind.PRIMARY_UNREACHABLE)).contains(new InstanceVote("there", Kind.HEALTHY));
    room.nanos += Duration.ofMillis(499).toNanos();
    assertThat(votes(Kind.PRIMARY_UNREACHABLE)).contains(new InstanceVote("there", Kind.HEALTHY));
    assertThat(room.castVotes).hasSize(1);

    room.nanos += Duration.ofMillis(1).toNanos();
    votes(Kind.PRIMARY_UNREACHABLE);
    assertThat(room.castVotes).hasSize(2);
  }

  @Test
  void votesWhenAnotherInstanceSuspectsThePrimary() throws FailoverLogException {
    room.suspectedClusters = Set.of(cluster.cluster().id());
    votes(Kind.HEALTHY);
    assertThat(room.castVotes).as("before anybody listened").isEmpty();

    voteExchange.refreshSuspicions();
    votes(Kind.HEALTHY);
    assertThat(room.castVotes).containsExactly(Kind.HEALTHY);

    votes(Kind.DEGRADED);
    assertThat(room.castVotes)
        .as("at once when it changes")
        .containsExactly(Kind.HEALTHY, Kind.DEGRADED);

    room.suspectedClusters = Set.of();
    voteExchange.refreshSuspicions();
    room.nanos += Duration.ofSeconds(1).toNanos();
    votes(Kind.DEGRADED);
    assertThat(room.castVotes).hasSize(2);
  }

  @Test
  void skipsTheExchangeWithoutAPrimary() {
    cluster.withPrimary(null).observersRequired(2);

    assertThat(votes(Kind.PRIMARY_DEAD))
        .containsExactly(new InstanceVote("here", Kind.PRIMARY_DEAD));
    assertThat(room.castVotes).isEmpty();
  }

  @Test
  void usesOnlyItsOwnVoteWithoutTheControlDatabase() {
    cluster.observersRequired(2);
    room.down = true;

    assertThat(votes(Kind.PRIMARY_DEAD))
        .containsExactly(new InstanceVote("here", Kind.PRIMARY_DEAD));
    assertThat(room.unavailableReasons).containsExactly("gone");
  }

  private List<InstanceVote> votes(Kind kind) {
    Diagnosis diagnosis = new Diagnosis(kind, cluster.cluster().primary(), "as the test says");
    return voteExchange.votesFor(new ClusterObserved(cluster.observations(), diagnosis), false);
  }

  /** Fakes a clock and another instance, "there", which sees no failure. */
  private static final class Room implements Voters, ControlDatabase, Time {
    final List<Kind> castVotes = new ArrayList<>();
    final List<String> unavailableReasons = new ArrayList<>();
    Set<ClusterId> suspectedClusters = Set.of();
    boolean down;
    long nanos = -77;

    @Override
    public List<InstanceVote> castAndRead(ClusterId cluster, NodeId primaryId, Diagnosis diagnosis)
        throws FailoverLogException {
      if (down) {
        throw new FailoverLogException(FailoverLogException.Kind.UNAVAILABLE, "gone");
      }
      castVotes.add(diagnosis.kind());
      return List.of(
          new InstanceVote("here", diagnosis.kind()), new InstanceVote("there", Kind.HEALTHY));
    }

    @Override
    public Set<ClusterId> suspected() {
      return suspectedClusters;
    }

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public Instant now() {
      return Instant.EPOCH;
    }

    @Override
    public void sleep(Duration duration) {
      nanos += duration.toNanos();
    }

    @Override
    public void reportUnavailable(String reason) {
      unavailableReasons.add(reason);
    }

    @Override
    public Status status() {
      return new Status(State.READY, "it answers");
    }

    @Override
    public void reportAvailable() {}
  }
}
