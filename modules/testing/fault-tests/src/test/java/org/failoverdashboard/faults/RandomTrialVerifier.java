package org.failoverdashboard.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.failover.api.Operation.State;
import org.failoverdashboard.faults.RandomFault.Kind;
import org.failoverdashboard.faults.RandomTrial.Ordered;
import org.failoverdashboard.faults.RandomTrial.Seen;
import org.failoverdashboard.faults.RandomTrial.Shown;
import org.failoverdashboard.faults.SplitBrainDetector.Write;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.regions.api.policy.FailureResponse;

/** Checks a randomized trial for safety violations and incorrect predictions. */
final class RandomTrialVerifier {
  /** What a look at a server and an answer of it may take. */
  private static final Duration UNDERWAY = Duration.ofSeconds(1);

  /** So long the program may believe that all is well while nobody takes writes. */
  private static final Duration UNNOTICED = Duration.ofSeconds(8);

  /** So long writers may wait for a failover that was promised, or for a switchover. */
  private static final Duration OUTAGE = Duration.ofSeconds(15);

  private final RandomCluster drawn;
  private final Seen seen;
  private final List<String> broken = new ArrayList<>();

  private RandomTrialVerifier(RandomCluster drawn, Seen seen) {
    this.drawn = drawn;
    this.seen = seen;
  }

  /** Every promise that was broken, a sentence each. */
  static List<String> of(RandomCluster drawn, Seen seen) {
    RandomTrialVerifier verdict = new RandomTrialVerifier(drawn, seen);
    verdict.nothingIsLost();
    verdict.oneWriter();
    verdict.fencedIsFenced();
    verdict.healthyIsWritable();
    verdict.readyIsReplaced();
    verdict.promisedIsDone();
    verdict.writtenAgain();
    return verdict.broken;
  }

  private void nothingIsLost() {
    Set<Long> missing = new HashSet<>(seen.missing());
    long lost =
        seen.writes().stream()
            .filter(write -> missing.contains(write.id()) && !isForgiven(write))
            .count();
    boolean atRisk = seen.told().stream().anyMatch(it -> it.payload().contains("at risk: "));
    if (lost > 0 && !isExempt() && (drawn.policy().maxLossBytes() == 0 || !atRisk)) {
      broken.add(
          "durable: %d of %d acknowledged rows are missing on %s, %s"
              .formatted(
                  lost,
                  seen.writes().size(),
                  seen.last(),
                  atRisk ? "and the policy allows no loss" : "and no risk of loss was reported"));
    }
    if (seen.skipped() > 0 && drawn.faults().stream().allMatch(RandomFault::isOrder)) {
      broken.add(
          "subscriber: %d rows of the other cluster will never be on %s"
              .formatted(seen.skipped(), seen.last()));
    }
  }

  /** All clients are the same role in the same database: it was said that theirs may be lost. */
  private boolean isExempt() {
    return drawn.exempt().stream()
        .anyMatch(owner ->
            seen.told().stream()
                .map(EmittedEvent::payload)
                .anyMatch(it ->
                    it.contains("where synchronous commit is reduced or disabled: ")
                        && it.contains(owner)));
  }

  private void oneWriter() {
    // A primary that was cut off goes on where its owner has said so.
    boolean mayGoOn =
        drawn.policy().onSilenceWithoutQuorum() == FailureResponse.FAIL_OVER
            && (drawn.policy().maxLossBytes() > 0 || !drawn.exempt().isEmpty());
    if (!mayGoOn) {
      SplitBrainDetector.overlaps(
              seen.writes().stream().filter(write -> !isForgiven(write)).toList())
          .forEach(pair -> broken.add("one-writer: two nodes accepted writes at once: " + pair));
    }
    // Counted from its first write since: a slow machine takes long to start it.
    Map<String, LongSummaryStatistics> returned =
        seen.writes().stream()
            .filter(write -> isOfReturned(write) && !isOutside(write.node()))
            .collect(
                Collectors.groupingBy(Write::node, Collectors.summarizingLong(Write::sentNanos)));
    if (returned.values().stream()
        .anyMatch(sent -> sent.getMax() - sent.getMin() > UNNOTICED.toNanos())) {
      broken.add("one-writer: a node other than the published primary kept accepting writes");
    }
  }

  /**
   * Where commits wait for nobody, an old primary takes writes from its return until it is fenced:
   * {@link #oneWriter} has a limit for that.
   */
  private boolean isForgiven(Write write) {
    return (isOfReturned(write) && !drawn.isProtected(write.node())) || isOutside(write.node());
  }

  /** Whether it was taken by a server that had been away, and is not the primary any more. */
  private boolean isOfReturned(Write write) {
    return !write.node().equals(seen.last()) && write.sentNanos() - returned(write.node()) > 0;
  }

  private long returned(String node) {
    return seen.startedAgain().getOrDefault(node, seen.back());
  }

  /** Whoever was restored as a server of its own has clients of its own. */
  private boolean isOutside(String node) {
    return drawn.faults().stream()
        .filter(fault -> fault.kind() == Kind.RESTORED)
        .anyMatch(fault -> drawn.names().get(fault.node()).equals(node));
  }

  private void fencedIsFenced() {
    if (seen.prepared()) {
      broken.add("fenced: a node that is not the primary acknowledged COMMIT PREPARED");
    }
    for (Write write : seen.writes()) {
      List<Shown> then =
          seen.shown().stream()
              .filter(it -> Math.abs(write.sentNanos() - it.nanos()) < UNDERWAY.toNanos())
              .toList();
      if (!then.isEmpty() && then.stream().allMatch(it -> isFenced(it, write.node()))) {
        broken.add("fenced: %s was shown as fenced but accepted writes".formatted(write.node()));
        return;
      }
    }
  }

  private static boolean isFenced(Shown shown, String node) {
    return shown.view().nodes().stream()
        .anyMatch(it -> it.name().equals(node) && it.state() == NodeState.FENCED);
  }

  private void healthyIsWritable() {
    long well = 0;
    for (Shown shown : seen.shown()) {
      if (shown.view().diagnosis().kind() != Diagnosis.Kind.HEALTHY) {
        well = 0;
      } else if (well == 0) {
        well = shown.nanos();
      } else if (shown.nanos() - Math.max(well, lastWriteBefore(shown.nanos()))
          > UNNOTICED.toNanos()) {
        broken.add("healthy: shown as healthy for 8 s in which no write succeeded");
        return;
      }
    }
  }

  private long lastWriteBefore(long nanos) {
    return seen.writes().stream()
        .mapToLong(Write::acknowledgedNanos)
        .filter(acknowledged -> acknowledged <= nanos)
        .max()
        .orElse(0);
  }

  private void readyIsReplaced() {
    RandomFault only = drawn.faults().getFirst();
    boolean lost =
        drawn.faults().size() == 1
            && only.node() == 0
            && (only.kind() == Kind.CRASH || only.kind() == Kind.STOP);
    if (lost && seen.ready() && outage().compareTo(OUTAGE) > 0) {
      broken.add("ready: a failover was predicted; " + outageInWords());
    }
  }

  private void promisedIsDone() {
    for (Ordered order : seen.orders()) {
      // That such sessions undo a switchover is said before, and seen only when one begins.
      boolean insisted = !drawn.exempt().isEmpty() && order.outcome().contains("keeps writing");
      // So is what a slow archive does.
      boolean archived =
          drawn.habits().contains(RandomCluster.Habit.SLOWLY_ARCHIVED)
              && order.outcome().contains("its restore_command is running");
      if (!isUndisturbed() || !order.promised() || insisted || archived) {
        continue;
      }
      if (order.state() != State.COMPLETED) {
        broken.add(
            "order: the dry run promised it, and it was %s: %s"
                .formatted(order.state(), order.outcome()));
      }
      if (outage().compareTo(OUTAGE) > 0) {
        broken.add("order: for a switchover that the dry run promised " + outageInWords());
      }
    }
  }

  /** One order, and at most a standby has trouble that was not asked to take over. */
  private boolean isUndisturbed() {
    List<RandomFault> orders = drawn.faults().stream().filter(RandomFault::isOrder).toList();
    return orders.size() == 1
        && drawn.faults().stream()
            .filter(fault -> !fault.isOrder())
            .flatMap(fault -> Stream.of(fault.node(), fault.other()))
            .noneMatch(hit -> hit == 0 || hit == orders.getFirst().node());
  }

  private void writtenAgain() {
    if (seen.writtenAgain()) {
      return;
    }
    // An old primary stays out of use until somebody makes it a standby.
    long out =
        drawn.names().stream()
            .filter(it -> !it.equals(seen.last()))
            .filter(it -> isOutside(it) || it.equals(drawn.names().getFirst()))
            .count();
    // One whose replay stands still confirms nothing, until whoever wanted it so lets it go on.
    int heldUp = diagnosis().split("its replay|WAL replay is paused", -1).length - 1;
    boolean enough = drawn.nodes().size() - 1 - out - heldUp >= drawn.needed();
    if (enough || !diagnosis().contains("commits")) {
      broken.add("writable: all nodes are back, but none accepts writes");
    }
  }

  private String diagnosis() {
    return seen.shown().isEmpty() ? "" : seen.shown().getLast().view().diagnosis().evidence();
  }

  private String outageInWords() {
    return "no node accepted writes for " + outage().toSeconds() + " s";
  }

  /** The longest time without an acknowledged write, from the first fault to everybody's return. */
  private Duration outage() {
    long latest = seen.struck();
    long longest = 0;
    for (Write write : seen.writes()) {
      long at = Math.min(write.acknowledgedNanos(), seen.back());
      longest = Math.max(longest, at - latest);
      latest = Math.max(latest, at);
    }
    return Duration.ofNanos(Math.max(longest, seen.back() - latest));
  }
}
