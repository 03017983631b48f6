package org.failoverdashboard.group;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.time.Backoff;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.group.domain.Epoch;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.domain.MemberState;
import org.failoverdashboard.group.domain.RaftWatchdog;
import org.failoverdashboard.group.network.Listener;
import org.failoverdashboard.group.network.MemberKeys;
import org.failoverdashboard.group.network.PinnedKeys;
import org.failoverdashboard.group.network.RaftLogFiles;
import org.failoverdashboard.group.network.RaftLogFiles.Condition;
import org.failoverdashboard.group.network.RaftProbes;
import org.failoverdashboard.group.network.RaftRegister;
import org.jspecify.annotations.Nullable;

/** Keeps Ratis running, and reports why this member could not take part in an election. */
final class RaftSupervisor implements AutoCloseable {
  private static final Logger LOG = System.getLogger(RaftSupervisor.class.getName());
  private static final Duration TICK = Duration.ofMillis(200);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Backoff START_BACKOFF =
      new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(30));
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofMillis(1_500);

  /** The other members elect a leader meanwhile. */
  private static final Duration RESTART_DELAY = Duration.ofSeconds(3);

  /** Longer than an election in Raft. */
  private static final Duration GRACE = Duration.ofSeconds(7);

  /** Ratis extends its log by 4 MB at a time. */
  private static final long REQUIRED_BYTES = 5 << 20;

  private final GroupFiles files;
  private final Member self;
  private final MemberState shared;
  private final MemberKeys keys;
  private final Time time;
  private final RaftProbes probes;
  private final RaftWatchdog watchdog;
  private volatile @Nullable RaftRegister raft;
  private volatile String whyStopped;
  private volatile boolean hasLeader;
  private volatile long worksUntilNanos;
  private volatile boolean closed;
  private String logged = "";
  private Duration startDelay = RETRY_DELAY;
  private long failedStarts;

  RaftSupervisor(GroupFiles files, MemberState shared, MemberKeys keys, Time time)
      throws IOException {
    this.files = files;
    this.self = files.self();
    this.shared = shared;
    this.keys = keys;
    this.time = time;
    this.probes =
        new RaftProbes(shared, keys, id -> running().ifPresent(it -> it.reconnect(id)), time);
    this.watchdog = new RaftWatchdog(time);
    this.whyStopped = "Raft is starting on %s. Wait a few seconds.".formatted(self.name());
  }

  /** Throws only if the port is taken. */
  void start() throws IOException {
    checkPort();
    // Two processes with one id could form two majorities. This one does not listen yet.
    if (Listener.bindAddress(self.raftAddress()).getAddress().isAnyLocalAddress()
        && probes.probe(shared.state().member(self.id()).orElse(self))) {
      report(
          "This host is a copy of %s, which already runs at %s, so it does not vote. Stop the copy and delete its data directory."
              .formatted(self.name(), self.address()),
          "");
      return;
    }
    startRatis();
    Thread.ofPlatform().daemon().name("raft-supervisor").start(this::supervise);
  }

  Optional<RaftRegister> running() {
    return Optional.ofNullable(raft).filter(it -> it.failure().isEmpty());
  }

  /** Measurements expire, so a blocked thread also causes a problem. */
  List<String> problems() {
    RaftRegister current = raft;
    if (current == null) {
      return List.of(whyStopped);
    }
    List<String> problems = new ArrayList<>();
    for (Member peer : shared.state().members()) {
      if (!peer.id().equals(self.id())
          && shared.hasHeard(peer.id(), HEARTBEAT_TIMEOUT)
          && !probes.answeredRecently(peer.id())) {
        problems.add(
            "%s gets no answer from Raft on %s at %s. Check that Raft runs there, that the port is open, and that the link carries large packets."
                .formatted(self.name(), peer.name(), peer.raftAddress()));
      }
    }
    current.failure().map(this::restarting).ifPresent(problems::add);
    if (time.nanoTime() - worksUntilNanos >= 0) {
      problems.add(whyNotWorking(current));
    }
    return List.copyOf(problems);
  }

  private String whyNotWorking(RaftRegister current) {
    if (!current.voters().contains(self.id())) {
      return "%s does not vote in Raft yet. Wait until three members have the data."
          .formatted(self.name());
    }
    return hasLeader
        ? "Raft on %s has not applied the latest change. Check its disk, its network and group/raft.0.log."
            .formatted(self.name())
        : "%s hears no Raft leader. Check that the other members run and can reach %s."
            .formatted(self.name(), self.raftAddress());
  }

  private String restarting(String reason) {
    return "Raft is restarting on %s, because %s. If this lasts, check its disk, its network and group/raft.0.log."
        .formatted(self.name(), reason);
  }

  private void supervise() {
    while (!closed) {
      try {
        probes.probeNewMembers();
        RaftRegister current = raft;
        if (current == null) {
          time.sleep(startDelay);
          startRatis();
        } else {
          time.sleep(TICK);
          watch(current);
        }
      } catch (IOException | RuntimeException e) {
        report(restarting("of an unexpected error"), " " + e);
      } catch (InterruptedException _) {
        return;
      }
    }
  }

  private void watch(RaftRegister current) throws IOException {
    Optional<String> reason = current.failure().or(() -> measure(current));
    if (reason.isPresent()) {
      whyStopped = restarting(reason.get());
      startDelay = RESTART_DELAY;
      // Logging comes last, because it may wait for the same disk.
      stopRatis();
      report(whyStopped, "");
    }
  }

  private Optional<String> measure(RaftRegister current) {
    RaftWatchdog.Sample sample = current.sample(shared.state().revision());
    List<String> voters = current.voters();
    hasLeader = sample.hasLeader();
    if (!voters.contains(self.id())) {
      return Optional.empty();
    }
    if (sample.works()) {
      worksUntilNanos = time.nanoTime() + GRACE.toNanos();
      logged = "";
    }
    List<String> reached =
        voters.stream()
            .filter(it -> it.equals(self.id()) || probes.answeredLastProbe(it))
            .filter(it -> shared.hasHeard(it, HEARTBEAT_TIMEOUT))
            .toList();
    return watchdog.observe(sample, Epoch.isMajority(reached, voters));
  }

  private synchronized void startRatis() {
    if (closed || !prepare()) {
      startDelay = RETRY_DELAY;
      return;
    }
    try {
      worksUntilNanos = time.nanoTime();
      watchdog.restarted();
      raft =
          new RaftRegister(
              files.raft(),
              self,
              shared.state(),
              keys,
              new PinnedKeys(key -> shared.state().memberWithKey(key).isPresent()),
              shared::accept);
      failedStarts = 0;
    } catch (IOException | RuntimeException e) {
      // The port and the disk work, so an early attempt would only fill the log.
      startDelay = START_BACKOFF.delay(++failedStarts);
      report(needsReplacement("cannot be opened"), " " + e.getMessage());
    }
  }

  /** Returns whether Ratis may start, and otherwise reports why. */
  private boolean prepare() {
    try {
      checkPort();
      Condition log = RaftLogFiles.recover(files.raft(), shared.state().id());
      // Raft is unsafe if a voter forgets its log.
      boolean hasVoted =
          shared.epoch().voters().contains(self.id())
              && !shared.epoch().equals(Epoch.first(self.id()));
      if (log == Condition.DAMAGED || (log == Condition.EMPTY && hasVoted)) {
        report(needsReplacement(log == Condition.EMPTY ? "is missing" : "is damaged"), "");
        return false;
      }
      checkDisk();
      return true;
    } catch (GroupException e) {
      report("Raft cannot start on %s. %s".formatted(self.name(), e.getMessage()), "");
    } catch (IOException e) {
      report(
          "Raft on %s cannot write to %s. Free disk space there, or repair the disk."
              .formatted(self.name(), files.raft()),
          " " + e);
    }
    return false;
  }

  /** Ratis does not say what to do if its port is taken. */
  private void checkPort() {
    Listener.checkFree(Listener.bindAddress(self.raftAddress()));
  }

  private void checkDisk() throws IOException {
    if (Files.createDirectories(files.raft()).toFile().getUsableSpace() < REQUIRED_BYTES) {
      throw new IOException("The disk is full.");
    }
    FileOperations.writeDurably(files.raft().resolve("write-test"), self.id());
  }

  private String needsReplacement(String condition) {
    return "The Raft log of %1$s in %2$s %3$s, so %1$s does not vote. Stop it, run ./failover group remove %1$s on another member, and run the printed ./failover group join command with an empty data directory."
        .formatted(self.name(), files.raft(), condition);
  }

  private void report(String problem, String detail) {
    whyStopped = problem;
    if (!closed && !problem.equals(logged)) {
      logged = problem;
      LOG.log(Level.WARNING, problem + detail);
    }
  }

  private synchronized void stopRatis() throws IOException {
    RaftRegister current = raft;
    raft = null;
    if (current != null) {
      current.close();
    }
  }

  @Override
  public void close() throws IOException {
    closed = true;
    whyStopped = "%s is stopping. Start it again.".formatted(self.name());
    probes.close();
    stopRatis();
  }
}
