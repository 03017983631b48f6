package org.failoverdashboard.monitoring.domain.links;

import java.util.List;
import org.failoverdashboard.monitoring.api.links.LinkState;

/** The samples of one interval, and the rule that judges a series of intervals. */
record SampleCounts(int responses, int slow, int failed) {
  static final SampleCounts NONE = new SampleCounts(0, 0, 0);

  /** Packet loss of 1.5 % in each direction delays this share of the probes. */
  private static final double BAD_SHARE = 0.03;

  /** A burst of 5 s and the retransmissions after it reach at most four intervals. */
  static final int DEGRADED_INTERVALS = 5;

  /** An outage has two intervals with both responses and failures: its first and its last. */
  static final int UNSTABLE_INTERVALS = 3;

  private static final int UNREACHABLE_INTERVALS = 3;

  int total() {
    return responses + failed;
  }

  boolean isUnanswered() {
    return responses == 0 && failed > 0;
  }

  boolean isBad() {
    return total() > 0 && slow + failed >= BAD_SHARE * total();
  }

  SampleCounts plus(SampleCounts other) {
    return new SampleCounts(responses + other.responses, slow + other.slow, failed + other.failed);
  }

  /** Combines two paths of a link. A node that is down says nothing about a link that responds. */
  SampleCounts pooledWith(SampleCounts other) {
    if (isUnanswered() && other.responses > 0) {
      return other;
    }
    return other.isUnanswered() && responses > 0 ? this : plus(other);
  }

  static LinkState stateOf(List<SampleCounts> newestFirst) {
    // Older samples say nothing about a server that has stopped since.
    if (newestFirst.stream().limit(UNREACHABLE_INTERVALS).allMatch(it -> it.total() == 0)) {
      return LinkState.UNKNOWN;
    }
    List<SampleCounts> measured = newestFirst.stream().filter(it -> it.total() > 0).toList();
    if (measured.stream().takeWhile(SampleCounts::isUnanswered).count() >= UNREACHABLE_INTERVALS) {
      return LinkState.UNREACHABLE;
    }
    long impaired = measured.stream().filter(it -> it.isBad() && !it.isUnanswered()).count();
    // Heavy loss alternates with timeouts. They stop counting once the path has worked normally.
    long unanswered =
        measured.stream().takeWhile(SampleCounts::isBad).filter(SampleCounts::isUnanswered).count();
    if (impaired >= UNSTABLE_INTERVALS && impaired + unanswered >= DEGRADED_INTERVALS) {
      return LinkState.DEGRADED;
    }
    if (impaired >= UNSTABLE_INTERVALS || unanswered > 0) {
      return LinkState.UNSTABLE;
    }
    return measured.size() > 1 ? LinkState.HEALTHY : LinkState.UNKNOWN;
  }
}
