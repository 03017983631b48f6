package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.lab.LabNode;

/** Captures a cluster before a primary failure, for comparison with the outcome. */
record FailoverAssertions(FaultLab lab, LabNode primary, long term, int timeline) {
  static FailoverAssertions from(FaultLab lab) {
    LabNode primary = lab.primary();
    return new FailoverAssertions(lab, primary, lab.term(), lab.timeline(primary));
  }

  List<LabNode> standbys() {
    return lab.cluster.nodes().stream().filter(node -> !node.equals(primary)).toList();
  }

  /** One promotion makes one timeline. */
  LabNode assertSingleFailover() {
    LabNode newPrimary = lab.awaitFailoverFrom(primary);
    lab.awaitWrite();
    lab.assertTerm(term + 1);
    assertThat(lab.timeline(newPrimary)).as("the timeline").isEqualTo(timeline + 1);
    assertThat(
            lab.cluster.nodes().stream()
                .filter(node -> !node.equals(primary) && node.isPrimary())
                .toList())
        .containsExactly(newPrimary);
    return newPrimary;
  }

  /** The term was used, everything was given back, and the primary takes writes again. */
  void assertRolledBack() {
    lab.await(
        "the term has ended",
        () ->
            lab.term() == term + 1
                && lab.controlDatabase.countFailovers(FaultLab.CLUSTER, "RUNNING") == 0);
    lab.assertPrimary(primary);
    lab.awaitWrite();
    assertThat(lab.timeline(primary)).as("the timeline").isEqualTo(timeline);
    lab.assertNonePromoted(lab.standbys());
    lab.await(
        "every standby streams",
        () -> lab.standbys().stream().allMatch(node -> node.streamsFrom(primary)));
  }
}
