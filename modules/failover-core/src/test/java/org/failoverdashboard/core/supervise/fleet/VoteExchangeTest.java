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
    assertThat(room.cast).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(
      value = Kind.class,
      names = {"WRITES_STALLED", "PRIMARY_SUSPECTED", "PRIMARY_UNREACHABLE", "PRIMARY_DEAD"})
  void exchangesOnEveryDecisionWhenSeveralVotesAreRequired(Kind kind) {
    cluster.observersRequired(2);

    votes(kind);
    assertThat(votes(kind)).contains(new InstanceVote("there", Kind.HEALTHY));

    assertThat(room.cast).containsExactly(kind, kind);
  }

  @Test
  void skipsTheExchangeForAHealthyCluster() {
    cluster.observersRequired(2);

    votes(Kind.HEALTHY);

    assertThat(room.cast).isEmpty();
  }

  @Test
  void exchangesPeriodicallyWhenThePrimaryIsUnreachable() {
    assertThat(votes(Kind.PRIMARY_UNREACHABLE)).contains(new InstanceVote("there", Kind.HEALTHY));
    room.nanos += Duration.ofMillis(499).toNanos();
    assertThat(votes(Kind.PRIMARY_UNREACHABLE)).contains(new InstanceVote("there", Kind.HEALTHY));
    assertThat(room.cast).hasSize(1);

    room.nanos += Duration.ofMillis(1).toNanos();
    votes(Kind.PRIMARY_UNREACHABLE);
    assertThat(room.cast).hasSize(2);
  }

  @Test
  void votesWhenAnotherInstanceSuspectsThePrimary() throws FailoverLogException {
    room.suspected = Set.of(cluster.cluster().id());
    votes(Kind.HEALTHY);
    assertThat(room.cast).as("before anybody listened").isEmpty();

    voteExchange.refreshSuspicions();
    votes(Kind.HEALTHY);
    assertThat(room.cast).containsExactly(Kind.HEALTHY);

    votes(Kind.DEGRADED);
    assertThat(room.cast)
        .as("at once when it changes")
        .containsExactly(Kind.HEALTHY, Kind.DEGRADED);

    room.suspected = Set.of();
    voteExchange.refreshSuspicions();
    room.nanos += Duration.ofSeconds(1).toNanos();
    votes(Kind.DEGRADED);
    assertThat(room.cast).hasSize(2);
  }

  @Test
  void skipsTheExchangeWithoutAPrimary() {
    cluster.published(null).observersRequired(2);

    assertThat(votes(Kind.PRIMARY_DEAD))
        .containsExactly(new InstanceVote("here", Kind.PRIMARY_DEAD));
    assertThat(room.cast).isEmpty();
  }

  @Test
  void usesOnlyItsOwnVoteWithoutTheControlDatabase() {
    cluster.observersRequired(2);
    room.down = true;

    assertThat(votes(Kind.PRIMARY_DEAD))
        .containsExactly(new InstanceVote("here", Kind.PRIMARY_DEAD));
    assertThat(room.silences).containsExactly("gone");
  }

  private List<InstanceVote> votes(Kind kind) {
    Diagnosis diagnosis = new Diagnosis(kind, cluster.cluster().primary(), "as the test says");
    return voteExchange.of(new ClusterObserved(cluster.observations(), diagnosis));
  }

  /** Another observer, "there", to whom everything is well; and a clock. */
  private static final class Room implements Voters, ControlDatabase, Time {
    final List<Kind> cast = new ArrayList<>();
    final List<String> silences = new ArrayList<>();
    Set<ClusterId> suspected = Set.of();
    boolean down;
    long nanos = -77;

    @Override
    public List<InstanceVote> castAndRead(ClusterId cluster, NodeId about, Diagnosis diagnosis)
        throws FailoverLogException {
      if (down) {
        throw new FailoverLogException(FailoverLogException.Kind.UNAVAILABLE, "gone");
      }
      cast.add(diagnosis.kind());
      return List.of(
          new InstanceVote("here", diagnosis.kind()), new InstanceVote("there", Kind.HEALTHY));
    }

    @Override
    public Set<ClusterId> suspected() {
      return suspected;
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
      silences.add(reason);
    }

    @Override
    public Status status() {
      return new Status(State.READY, "it answers");
    }

    @Override
    public void reportAvailable() {}
  }
}
