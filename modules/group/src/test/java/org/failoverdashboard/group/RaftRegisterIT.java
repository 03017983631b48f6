package org.failoverdashboard.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.network.MemberKeys;
import org.failoverdashboard.group.network.PinnedKeys;
import org.failoverdashboard.group.network.RaftRegister;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("group")
class RaftRegisterIT {
  @TempDir Path directory;

  private final List<Member> members =
      Stream.of("a", "b", "c")
          .map(it -> new Member("m" + it.repeat(16), it, it, LocalGroup.twoPorts(), List.of()))
          .toList();
  private final GroupState state = GroupState.first(new UUID(0, 1), 15, members.getFirst());

  @Test
  void acceptsOneChangeForEachRevisionAndAddsVotersAfterAFailedAttempt() throws Exception {
    GroupLog.configure(new GroupFiles(directory), System.out::println);
    try (RaftRegister leader = start(0);
        RaftRegister _ = start(1)) {
      Eventually.holds("a leader", leader::isLeader);
      assertThat(leader.commit(state.invite("first", Instant.EPOCH))).isTrue();
      assertThat(leader.commit(state.invite("second", Instant.EPOCH))).isFalse();

      assertThat(addVoters(leader)).isFalse();
      Eventually.keepsHolding(
          "one voter", Duration.ofSeconds(5), () -> leader.voters().size() == 1);
      try (RaftRegister _ = start(2)) {
        Eventually.holds("three voters", Duration.ofSeconds(20), () -> addVoters(leader));
      }
    }
  }

  private boolean addVoters(RaftRegister leader) throws InterruptedException {
    try {
      leader.setVoters(members, state);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private RaftRegister start(int index) throws IOException {
    Path key = directory.resolve("key");
    MemberKeys.generate(key);
    return new RaftRegister(
        directory.resolve("raft" + index),
        members.get(index),
        state,
        new MemberKeys(key),
        new PinnedKeys(_ -> true),
        _ -> {});
  }
}
