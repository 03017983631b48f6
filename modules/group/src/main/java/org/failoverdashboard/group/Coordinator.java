package org.failoverdashboard.group;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.group.domain.Epoch;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.domain.GroupPlanner;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.GroupView;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.domain.MemberState;
import org.failoverdashboard.group.domain.Stagnation;
import org.failoverdashboard.group.network.Channel;
import org.failoverdashboard.group.network.Listener;
import org.failoverdashboard.group.network.MemberKeys;
import org.failoverdashboard.group.network.PinnedKeys;
import org.failoverdashboard.group.network.RaftRegister;
import org.failoverdashboard.group.network.Request;
import org.jspecify.annotations.Nullable;

/** Keeps Raft running, and commits the planner's decisions while this member is its leader. */
final class Coordinator implements AutoCloseable {
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);

  /** An election in Raft should not coincide with one of a primary. */
  private static final Duration TRANSFER_DELAY = Duration.ofSeconds(3);

  private static final Duration VOTER_RETRY_DELAY = Duration.ofSeconds(15);

  private final Time time;
  private final GroupFiles files;
  private final MemberState shared;
  private final MemberKeys keys;
  private final Stagnation revision;
  private final Stagnation betterPrimary;
  private final Stagnation health;
  private volatile @Nullable RaftRegister raft;
  private boolean closed;
  private long nextVoterChangeNanos;

  Coordinator(GroupFiles files, MemberState shared, MemberKeys keys, Time time) {
    this.files = files;
    this.shared = shared;
    this.keys = keys;
    this.time = time;
    this.nextVoterChangeNanos = time.nanoTime();
    this.revision = new Stagnation(time);
    this.betterPrimary = new Stagnation(time);
    this.health = new Stagnation(time);
  }

  synchronized void startRaft() throws IOException {
    if (closed || running().isPresent()) {
      return;
    }
    if (raft != null) {
      raft.close();
    }
    Member self = files.self();
    // Raft is unsafe if a voter forgets its log.
    boolean hasVoted =
        shared.epoch().voters().contains(self.id())
            && !shared.epoch().equals(Epoch.first(self.id()));
    if (hasVoted && Files.notExists(files.raft().resolve(shared.state().id().toString()))) {
      throw new GroupException(
          "The Raft log in %s is missing. Remove this member with ./failover group remove %s on another member, and join again."
              .formatted(files.raft(), self.name()));
    }
    // Ratis does not say what to do if its port is taken.
    new Listener(Listener.bindAddress(self.raftAddress())).close();
    raft =
        new RaftRegister(
            files.raft(),
            self,
            shared.state(),
            keys,
            new PinnedKeys(key -> shared.state().memberWithKey(key).isPresent()),
            shared::accept);
  }

  boolean isLeader() {
    return running().filter(RaftRegister::isLeader).isPresent();
  }

  List<String> voters() {
    return running().map(RaftRegister::voters).orElse(List.of());
  }

  void step() throws IOException, InterruptedException {
    startRaft();
    GroupView view = shared.view();
    GroupState state = view.state();
    Duration stateAge = revision.observe(state.revision());
    Duration healthAge = health.observe(view.toleratesLoss());
    Optional<GroupState> next =
        GroupPlanner.next(view, stateAge, betterPrimary.observe(GroupPlanner.betterPrimary(view)));
    RaftRegister leader = running().filter(RaftRegister::isLeader).orElse(null);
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
        && healthAge.compareTo(TRANSFER_DELAY) > 0) {
      // The loss of the primary then needs no election in Raft.
      leader.transferLeadership(
          state.memberIds().stream()
              .filter(it -> !it.equals(shared.id()))
              .findFirst()
              .orElseThrow());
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
    return running().orElseThrow(() -> new IOException("Raft is not running")).commit(next);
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

  private Optional<RaftRegister> running() {
    return Optional.ofNullable(raft).filter(RaftRegister::isRunning);
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    if (raft != null) {
      raft.close();
    }
  }
}
