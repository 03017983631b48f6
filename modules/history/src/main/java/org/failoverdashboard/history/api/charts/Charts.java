package org.failoverdashboard.history.api.charts;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Queries node metrics over time. */
public interface Charts {
  int MAX_POINTS = 5_000;
  int MAX_MARKS = 100;

  /**
   * @param observer whose samples; null for this observer's, or another's where this one has none
   * @param from before {@code to}
   * @param points at most so many, 1 to {@link #MAX_POINTS}
   * @throws HistoryUnavailableException when the control database does not answer
   */
  Chart chart(NodeId node, @Nullable String observer, Instant from, Instant to, int points);

  /**
   * How long something usually takes a node at an hour: the median of seven days, of what 95 of 100
   * took on each.
   *
   * @param latency of this observer's probes
   * @param commit of small writes; null where the node was no primary at that hour on three days
   */
  record Usual(Duration latency, @Nullable Duration commit) {}

  /**
   * What is usual at the same hour of the last seven days. Only of nodes that were seen on three of
   * them.
   *
   * @throws HistoryUnavailableException when the control database does not answer
   */
  Map<NodeId, Usual> usual(Instant now);

  /**
   * Since when a node replays later than a limit, by the samples that are kept; empty when it does
   * not, or when nobody sampled it lately.
   *
   * @throws HistoryUnavailableException when the control database does not answer
   */
  Optional<Late> late(NodeId node, Duration limit);

  /**
   * What happened to a cluster in that time and explains its charts, the oldest first; of more than
   * {@link #MAX_MARKS} the newest.
   *
   * @throws HistoryUnavailableException when the control database does not answer
   */
  List<Mark> marks(String cluster, Instant from, Instant to);

  /**
   * A node that replays later than it may.
   *
   * @param since the beginning of the first minute in which it did
   * @param atLeast whether nothing older is kept, so that it may have been late before
   */
  record Late(Instant since, boolean atLeast) {}
}
