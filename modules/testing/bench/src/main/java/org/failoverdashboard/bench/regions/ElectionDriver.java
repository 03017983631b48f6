package org.failoverdashboard.bench.regions;

import static org.failoverdashboard.bench.regions.ReferenceDeployment.REGIONS;
import static org.failoverdashboard.bench.regions.ReferenceDeployment.regionNumber;
import static org.failoverdashboard.bench.regions.SegmentTransfer.SEGMENT_BYTES;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.bench.regions.ElectionStep.Target;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.group.domain.Epoch;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.network.Json;
import org.failoverdashboard.launcher.CommandContext;

/**
 * Starts an election or a rebuild, and suspends one member at a step. Most steps are shorter than
 * the injection of a fault, which therefore happens while the member is suspended.
 */
record ElectionDriver(CommandContext context, ReferenceDeployment deployment, PacketDelay network) {
  private static final Duration TIMEOUT = Duration.ofSeconds(25);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  @FunctionalInterface
  private interface Search {
    Optional<Integer> region() throws IOException;
  }

  int primary() throws IOException {
    return regionNumber(files(1).state().primary().orElseThrow().name());
  }

  /**
   * Returns the suspended region, or nothing if the step was missed.
   *
   * @param successor the target of a switchover; the primary itself for a crash of its PostgreSQL
   */
  Optional<Integer> suspendInElection(ElectionStep step, int offset, int successor)
      throws IOException {
    int primary = primary();
    Target target = new Target(step, files(primary).state().epoch().number() + 1, offset);
    String oldTimeline = SegmentTransfer.newestTimeline(wal(primary));
    SegmentTransfer transfer = new SegmentTransfer();
    if (step == ElectionStep.STREAMING) {
      network.filter(transfer::admits);
    } else {
      for (int region : REGIONS) {
        request(region, "suspend", Json.write(target));
      }
    }
    if (successor == primary) {
      deployment.run("crash-control-primary", primary);
    } else {
      request(primary, "switchover", "region" + successor);
    }
    Search search =
        step == ElectionStep.STREAMING
            ? () -> holdStandbys(target, oldTimeline, transfer)
            : this::suspendedRegion;
    return suspend(target, search);
  }

  /** Deletes the standby's data, and suspends the victim while the copy is incomplete. */
  Optional<Integer> suspendInRebuild(int standby, int victim) throws IOException {
    Target target = new Target(ElectionStep.REBUILD, files(victim).state().epoch().number(), 0);
    deployment.run("kill", standby);
    deployment.run("lose-data", standby);
    deployment.run("start-instance", standby);
    Path copy = files(standby).root().resolve("postgres.rebuild/base");
    return suspend(target, () -> Optional.of(victim).filter(_ -> Files.exists(copy)));
  }

  /** Ends the suspension of a transfer, and cancels that of a member. */
  void release() throws IOException {
    network.filter(_ -> true);
    for (int region : REGIONS) {
      Files.deleteIfExists(deployment.dataDirectory(region).resolve("suspend-accepted"));
    }
  }

  /** Returns when the {@link WritingGroupMember} has taken the request. */
  void request(int region, String name, String content) throws IOException {
    Path directory = deployment.dataDirectory(region);
    Path request =
        Files.move(
            Files.writeString(directory.resolve("request.new"), content),
            directory.resolve(name + "-requested"));
    if (!context.await(TIMEOUT, POLL_INTERVAL, () -> Files.notExists(request))) {
      deployment.await("the answer to " + request, () -> Files.notExists(request));
    }
  }

  private Optional<Integer> suspend(Target target, Search search) throws IOException {
    long deadline = context.time().nanoTime() + TIMEOUT.toNanos();
    while (context.time().nanoTime() < deadline) {
      Optional<Integer> victim = search.region();
      if (victim.isPresent()) {
        deployment.run("freeze", victim.get());
        Epoch epoch = files(victim.get()).state().epoch();
        boolean filled =
            epoch.phase() != Epoch.Phase.PROMOTION
                || epoch.start().lsn() % SEGMENT_BYTES > SEGMENT_BYTES / 2;
        boolean stillAtStep = target.matches(epoch) && search.region().equals(victim);
        return victim.filter(_ -> filled && stillAtStep);
      }
      if (hasEnded(target)) {
        break;
      }
      context.pause(POLL_INTERVAL);
    }
    return Optional.empty();
  }

  private boolean hasEnded(Target target) throws IOException {
    boolean ended = target.step().phase != Epoch.Phase.CONFIRMED;
    for (int region : REGIONS) {
      Epoch epoch = files(region).state().epoch();
      ended &= epoch.number() >= target.epoch() && epoch.phase() == Epoch.Phase.CONFIRMED;
    }
    return ended;
  }

  private Optional<Integer> suspendedRegion() throws IOException {
    for (int region : REGIONS) {
      String pid =
          Files.readString(deployment.dataDirectory(region).resolveSibling("instance.pid"));
      if (Files.readString(Path.of("/proc", pid.strip(), "status")).contains("(stopped)")) {
        return Optional.of(region);
      }
    }
    return Optional.empty();
  }

  private Optional<Integer> holdStandbys(
      Target target, String oldTimeline, SegmentTransfer transfer) throws IOException {
    GroupState state = files(1).state();
    if (!target.matches(state.epoch())) {
      return Optional.empty();
    }
    int winner = regionNumber(state.primary().orElseThrow().name());
    String timeline = SegmentTransfer.newestTimeline(wal(winner));
    int held = 0;
    for (int standby : ReferenceDeployment.otherRegions(winner)) {
      if (!timeline.equals(oldTimeline)
          && SegmentTransfer.isPartial(wal(standby), timeline, state.epoch().start().lsn())) {
        transfer.hold(standby);
        held++;
      }
    }
    return held == 2 ? Optional.of(regionNumber(target.victim(state).name())) : Optional.empty();
  }

  private Path wal(int region) {
    return files(region).postgres().resolve("pg_wal");
  }

  private GroupFiles files(int region) {
    return GroupFiles.in(deployment.dataDirectory(region));
  }
}
