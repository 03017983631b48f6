package org.failoverdashboard.group;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.domain.GroupPlanner;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.GroupView;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.domain.MemberState;
import org.failoverdashboard.group.domain.Stagnation;
import org.failoverdashboard.group.network.Channel;
import org.failoverdashboard.group.network.MemberKeys;
import org.failoverdashboard.group.network.RaftRegister;
import org.failoverdashboard.group.network.Request;

/** Commits the planner's decisions while this member is the Raft leader. */
final class Coordinator implements AutoCloseable {
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);

  /** An election in Raft should not coincide with one of a primary. */
  private static final Duration TRANSFER_DELAY = Duration.ofSeconds(3);

  private static final Duration VOTER_RETRY_DELAY = Duration.ofSeconds(15);

  private final Time time;
  private final MemberState shared;
  private final MemberKeys keys;
  private final Stagnation revision;
  private final Stagnation betterPrimary;
  private final Stagnation health;
  private final RaftSupervisor raft;
  private int failedTransfers;
  private long nextVoterChangeNanos;

  Coordinator(GroupFiles files, MemberState shared, MemberKeys keys, Time time) throws IOException {
    this.raft = new RaftSupervisor(files, shared, keys, time);
    this.shared = shared;
    this.keys = keys;
    this.time = time;
    this.nextVoterChangeNanos = time.nanoTime();
    this.revision = new Stagnation(time);
    this.betterPrimary = new Stagnation(time);
    this.health = new Stagnation(time);
  }

  /** Throws if the port is taken. After other failures, the member runs without voting. */
  void startRaft() throws IOException {
    raft.start();
  }

  /** Returns why this member could not take part in an election. Does not block. */
  List<String> problems() {
    return raft.problems();
  }

  boolean isLeader() {
    return raft.running().filter(RaftRegister::isLeader).isPresent();
  }

  List<String> voters() {
    return raft.running().map(RaftRegister::voters).orElse(List.of());
  }

  void step() throws IOException, InterruptedException {
    GroupView view = shared.view();
    GroupState state = view.state();
    Duration stateAge = revision.observe(state.revision());
    Duration healthAge = health.observe(List.of(view.toleratesLoss(), failedTransfers));
    Optional<GroupState> next =
        GroupPlanner.next(view, stateAge, betterPrimary.observe(GroupPlanner.betterPrimary(view)));
    RaftRegister leader = raft.running().filter(RaftRegister::isLeader).orElse(null);
    if (leader == null) {
      return;
    }
    if (next.isPresent()) {
      leader.commit(next.get());
    } else if (!state.memberIds().containsAll(leader.voters())) {
      setVoters(
          leader,
          state.members().stream().filter(it -> leader.voters().contains(it.id())).toList());
    } else if (view.allStream()
        && view.allKnowState()
        && !leader.voters().containsAll(state.memberIds())) {
      setVoters(leader, state.members());
    } else if (view.toleratesLoss()
        && state.epoch().hasPrimary(shared.id())
        && healthAge.compareTo(TRANSFER_DELAY.multipliedBy(1L + failedTransfers)) > 0
        && !leader.isSlow()
        && problems().isEmpty()) {
      // The loss of the primary then needs no election in Raft.
      transferLeadership(leader, state);
    }
  }

  /** After a failure, the next attempt goes to the other member. */
  private void transferLeadership(RaftRegister leader, GroupState state)
      throws IOException, InterruptedException {
    List<String> others = state.memberIds().stream().filter(it -> !it.equals(shared.id())).toList();
    try {
      leader.transferLeadership(others.get(failedTransfers % others.size()));
      failedTransfers = 0;
    } catch (IOException e) {
      failedTransfers++;
      throw e;
    }
  }

  private void setVoters(RaftRegister leader, List<Member> members)
      throws IOException, InterruptedException {
    if (time.nanoTime() - nextVoterChangeNanos >= 0) {
      nextVoterChangeNanos = time.nanoTime() + VOTER_RETRY_DELAY.toNanos();
      leader.setVoters(members, shared.state());
      nextVoterChangeNanos = time.nanoTime();
    }
  }

  /** Commits through the leader. Returns false if another change came first. */
  boolean propose(GroupState next) throws InterruptedException {
    shared.await(() -> leader().isPresent(), LEADER_TIMEOUT);
    Member leader =
        leader()
            .orElseThrow(() ->
                new GroupException(
                    "Nothing was changed, because the group has no majority. See ./failover group status."));
    try {
      boolean committed = leader.id().equals(shared.id()) ? commit(next) : commitAt(leader, next);
      shared.await(() -> shared.state().revision() >= next.revision(), LEADER_TIMEOUT);
      return committed;
    } catch (IOException e) {
      throw new GroupException(
          "The group did not confirm the change. Check ./failover group status, and try again.", e);
    }
  }

  boolean commit(GroupState next) throws IOException, InterruptedException {
    return raft.running().orElseThrow(() -> new IOException("Raft is not running")).commit(next);
  }

  private boolean commitAt(Member leader, GroupState next) throws IOException {
    try (Channel channel =
        Channel.request(keys, leader.address(), leader.keys(), Request.COMMIT, next)) {
      return channel.response(Boolean.class);
    }
  }

  private Optional<Member> leader() {
    return shared.view().heartbeats().entrySet().stream()
        .filter(it -> it.getValue().raftLeader())
        .findFirst()
        .flatMap(it -> shared.state().member(it.getKey()));
  }

  @Override
  public void close() throws IOException {
    raft.close();
  }
}
