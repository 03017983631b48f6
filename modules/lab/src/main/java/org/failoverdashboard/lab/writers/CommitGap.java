package org.failoverdashboard.lab.writers;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The time between two commits that followed each other. */
public record CommitGap(AcknowledgedCommit before, AcknowledgedCommit after) {
  public Duration length() {
    return Duration.ofNanos(after.nanoTime() - before.nanoTime());
  }

  /** Whether another node took the second commit than the first. */
  public boolean changedNode() {
    return !before.node().equals(after.node());
  }

  /** In their order; none for fewer than two commits. */
  static Stream<CommitGap> between(List<AcknowledgedCommit> commits) {
    return IntStream.range(1, commits.size())
        .mapToObj(i -> new CommitGap(commits.get(i - 1), commits.get(i)));
  }
}
