package org.failoverdashboard.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.Heartbeat;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.domain.MemberState;
import org.failoverdashboard.group.network.Json;
import org.failoverdashboard.group.network.Listener;
import org.failoverdashboard.group.network.MemberKeys;
import org.failoverdashboard.group.network.RaftRegister;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Three Ratis servers. Log filters simulate disk faults, because Ratis logs before each flush. */
@Tag("group")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RaftSupervisorIT {
  private static final Logger WORKER =
      Logger.getLogger("org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker");
  private static final Logger SERVER = Logger.getLogger("org.apache.ratis.server.RaftServer");
  private static final Logger DIVISION = Logger.getLogger(SERVER.getName() + "$Division");
  private static final Duration TEN_SECONDS = Duration.ofSeconds(10);

  private enum Fault {
    NONE,
    LOG_FAILS,
    STORE_FAILS,
    SLOW,
    FROZEN,
    NO_HEARTBEATS
  }

  private final List<Host> hosts = new CopyOnWriteArrayList<>();
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService heartbeats = Executors.newSingleThreadScheduledExecutor();
  private Future<?> delivery;

  private static final class Host {
    final GroupFiles files;
    final MemberKeys keys;
    final Member member;
    MemberState shared;
    RaftSupervisor raft;
    volatile Fault fault = Fault.NONE;

    Host(Path directory, String name) throws IOException {
      files = new GroupFiles(Files.createDirectory(directory.resolve(name)));
      MemberKeys.generate(files.key());
      keys = new MemberKeys(files.key());
      member =
          new Member("m" + name.repeat(16), name, name, LocalGroup.twoPorts(), keys.fingerprints());
      files.save(member);
    }

    void start(GroupState state) throws IOException {
      shared = new MemberState(member.id(), state, _ -> store(), () -> null, new SystemTime());
      start();
    }

    void start() throws IOException {
      raft = new RaftSupervisor(files, shared, keys, new SystemTime());
      raft.start();
    }

    void store() {
      if (fault == Fault.STORE_FAILS) {
        throw new IllegalStateException("No space left on device");
      }
    }

    void write(boolean flush) {
      long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(2_500);
      while (fault == Fault.FROZEN || (flush && fault == Fault.SLOW && System.nanoTime() < end)) {
        LockSupport.parkNanos(10_000_000);
      }
      if (flush && fault == Fault.LOG_FAILS) {
        // The file channel then throws an IOException.
        Thread.currentThread().interrupt();
      }
    }

    Optional<RaftRegister> leading() {
      return raft.running().filter(RaftRegister::isLeader);
    }

    Path openSegment() throws IOException {
      try (Stream<Path> paths = Files.walk(files.raft())) {
        return paths.filter(it -> it.toString().contains("log_inprogress")).findAny().orElseThrow();
      }
    }
  }

  @BeforeAll
  void formGroup(@TempDir Path directory) throws Exception {
    GroupLog.configure(new GroupFiles(directory), log::add);
    for (String name : List.of("a", "b", "c")) {
      hosts.add(new Host(directory, name));
    }
    List<Member> members = hosts.stream().map(it -> it.member).toList();
    ObjectNode json = toJson(GroupState.first(new UUID(0, 2), 15, members.getFirst()));
    GroupState first = toState(json.putPOJO("members", members));
    for (Host host : hosts) {
      host.start(first);
    }
    Heartbeat heartbeat =
        Json.read(
            "{\"database\": {\"role\": \"STARTING\"}, \"highestPositions\": {}}", Heartbeat.class);
    delivery =
        heartbeats.scheduleWithFixedDelay(() -> deliver(heartbeat), 0, 100, TimeUnit.MILLISECONDS);
    json.withObject("/epoch").putPOJO("voters", first.memberIds());
    Eventually.holds("three voters", () -> addVoters(first));
    leader().leading().orElseThrow().commit(toState(json.put("revision", 2)));
    WORKER.setLevel(Level.FINE);
    for (Logger logger : List.of(WORKER, SERVER, DIVISION)) {
      logger.setFilter(entry -> {
        boolean flush = entry.getMessage().contains(": flush ");
        hosts.stream()
            .filter(it -> entry.getMessage().startsWith(it.member.id()))
            .filter(_ -> flush || !entry.getLevel().equals(Level.FINE))
            .forEach(it -> it.write(flush));
        return true;
      });
    }
    heals();
  }

  @AfterEach
  void heals() {
    hosts.forEach(it -> it.fault = Fault.NONE);
    if (delivery.isDone()) {
      throw new AssertionError("The delivery of heartbeats failed", delivery.exceptionNow());
    }
    commitsOnAllMembers();
    // Ratis may delay the first entry for a member that has just caught up by its retry interval.
    commitsOnAllMembers();
    log.clear();
  }

  private void commitsOnAllMembers() {
    Eventually.holds("a commit", () -> commits(leader()));
    Eventually.holds(
        () -> "no problems: " + problems(),
        TEN_SECONDS,
        () ->
            problems().isEmpty()
                && hosts.stream().map(it -> it.shared.state()).distinct().count() == 1);
  }

  @AfterAll
  void stop() throws IOException {
    heartbeats.shutdownNow();
    WORKER.setLevel(null);
    List.of(WORKER, SERVER, DIVISION).forEach(it -> it.setFilter(null));
    for (Host host : hosts) {
      host.raft.close();
    }
  }

  @Test
  void leaderWhoseLogFailsGivesWay() {
    givesWay(Fault.LOG_FAILS, "could not write its log");
  }

  @Test
  void leaderThatCannotStoreTheStateGivesWay() {
    givesWay(Fault.STORE_FAILS, "could not store");
  }

  @Test
  void leaderWithAFrozenDiskGivesWay() {
    givesWay(Fault.FROZEN, "disk is slower");
  }

  @Test
  void leaderThatHearsNoMemberGivesWay() {
    givesWay(Fault.NO_HEARTBEATS, "does not reach");
  }

  @Test
  void equallySlowDisksCauseNoRestart() {
    Host leader = leader();
    long revision = leader.shared.state().revision();
    hosts.forEach(it -> it.fault = Fault.SLOW);
    Eventually.holds(
        "two commits",
        () -> {
          commits(leader);
          return leader.shared.state().revision() >= revision + 2;
        });
    assertThat(leader.leading()).isPresent();
    assertThat(log).noneMatch(it -> it.contains("restarting"));
  }

  @Test
  void transferOfLeadershipIsNoProblem() throws Exception {
    leader().leading().orElseThrow().transferLeadership(follower().member.id());
    Eventually.keepsHolding("no problems", Duration.ofSeconds(2), () -> problems().isEmpty());
  }

  @Test
  void bothOthersReportASilentPortAndItsMemberCannotStart() throws Exception {
    Host follower = follower();
    follower.raft.close();
    try (Listener _ = new Listener(Listener.bindAddress(follower.member.raftAddress()))) {
      assertThatThrownBy(follower::start).hasMessageContaining("Cannot listen");
      follower.raft.close();
      String expected = "no answer from Raft on " + follower.member.name();
      Eventually.holds(
          expected,
          TEN_SECONDS,
          () -> problems().stream().filter(it -> it.contains(expected)).count() == 2);
    }
    follower.start();
  }

  @Test
  void tornTailIsDropped() throws Exception {
    Host follower = follower();
    follower.raft.close();
    byte[] intact = Files.readAllBytes(follower.openSegment());
    Files.write(follower.openSegment(), Arrays.copyOf(intact, 100_000), StandardOpenOption.APPEND);
    follower.start();
    assertThat(follower.raft.running()).isPresent();
    assertThat(Files.readAllBytes(follower.openSegment())).startsWith(intact);
  }

  @Test
  void damageBeforeAValidEntryIsReportedAndKept() throws Exception {
    Host follower = follower();
    follower.raft.close();
    byte[] bytes = Files.readAllBytes(follower.openSegment());
    bytes[20] ^= 1;
    Files.write(follower.openSegment(), bytes);
    startsWithoutVoting(follower, "is damaged");
    assertThat(follower.openSegment()).hasBinaryContent(bytes);
    bytes[20] ^= 1;
    Files.write(follower.openSegment(), bytes);
    follower.start();
  }

  @Test
  void missingLogOrVoteIsReported() throws Exception {
    Host follower = follower();
    follower.raft.close();
    Path segment = follower.openSegment();
    for (Path path : List.of(follower.files.raft(), segment.resolveSibling("raft-meta"))) {
      Path moved = Files.move(path, follower.files.root().resolve("moved"));
      startsWithoutVoting(follower, "does not vote");
      Files.move(moved, path);
    }
    follower.start();
  }

  @Test
  void repairedMemberStartsSoonAfterManyFailedStarts() throws Exception {
    Host follower = follower();
    follower.raft.close();
    // Ratis cannot open its storage while a directory has the name of its lock file.
    Path lock = follower.openSegment().getParent().resolveSibling("in_use.lock");
    Files.deleteIfExists(lock);
    Files.createDirectory(lock);
    List<Duration> delays = new CopyOnWriteArrayList<>();
    Time hurried =
        new Time() {
          @Override
          public Instant now() {
            return Instant.now();
          }

          @Override
          public long nanoTime() {
            return System.nanoTime();
          }

          @Override
          public void sleep(Duration duration) throws InterruptedException {
            // The probes use the same clock.
            if (Thread.currentThread().getName().equals("raft-supervisor")) {
              delays.add(duration);
            }
            Thread.sleep(Math.min(duration.toMillis(), 200));
          }
        };
    follower.raft = new RaftSupervisor(follower.files, follower.shared, follower.keys, hurried);
    follower.raft.start();

    Eventually.holds(
        "seven delays", () -> delays.stream().filter(it -> it.toSeconds() > 1).count() >= 7);
    Files.delete(lock);
    Eventually.holds("a start", () -> follower.raft.running().isPresent());
    follower.raft.close();
    follower.start();

    assertThat(Collections.max(delays)).isEqualTo(Duration.ofSeconds(30));
  }

  private void startsWithoutVoting(Host host, String problem) throws IOException {
    host.start();
    assertThat(host.raft.running()).isEmpty();
    assertThat(host.raft.problems().toString())
        .contains(problem, "group remove " + host.member.name());
    assertThat(log).anyMatch(it -> it.contains(problem));
    host.raft.close();
  }

  private void givesWay(Fault fault, String problem) {
    Host leader = leader();
    leader.fault = fault;
    commits(leader);
    Eventually.holds(
        () -> problem + " in: " + problems(),
        TEN_SECONDS,
        () -> leader.raft.problems().toString().contains(problem));
    Eventually.holds(
        "a commit by another member",
        TEN_SECONDS,
        () -> hosts.stream().anyMatch(it -> !it.equals(leader) && commits(it)));
  }

  private void deliver(Heartbeat heartbeat) {
    hosts.stream()
        .filter(it -> it.fault != Fault.NO_HEARTBEATS)
        .forEach(to -> hosts.forEach(from -> to.shared.receive(from.member.id(), heartbeat)));
  }

  private boolean addVoters(GroupState state) throws InterruptedException {
    try {
      leader().leading().orElseThrow().setVoters(state.members(), state);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean commits(Host host) {
    GroupState state = host.shared.state();
    Optional<RaftRegister> leader = host.leading();
    try {
      return leader.isPresent()
          && leader.get().commit(toState(toJson(state).put("revision", state.revision() + 1)));
    } catch (IOException _) {
      return false;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private Host leader() {
    return Eventually.value(
        "a leader",
        TEN_SECONDS,
        () -> hosts.stream().filter(it -> it.leading().isPresent()).findAny());
  }

  private Host follower() {
    return hosts.get((hosts.indexOf(leader()) + 1) % hosts.size());
  }

  private List<String> problems() {
    return hosts.stream().flatMap(it -> it.raft.problems().stream()).toList();
  }

  private static ObjectNode toJson(GroupState state) throws IOException {
    return Json.read(Json.write(state), ObjectNode.class);
  }

  private static GroupState toState(ObjectNode json) throws IOException {
    return Json.read(Json.write(json), GroupState.class);
  }
}
