package org.failoverdashboard.bench.failover;

import java.time.Duration;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.lab.writers.SplitBrainDetector;

/**
 * The clients of a failover benchmark.
 *
 * @param writer follows the primary and measures the outage
 * @param local write to every node, to detect two primaries
 */
record BenchClients(LabWriter writer, SplitBrainDetector local) implements AutoCloseable {
  /** Only a timeout makes a client leave an unresponsive primary. */
  private static final Duration COMMIT_TIMEOUT = Duration.ofMillis(250);

  private static final Duration WRITE_INTERVAL = Duration.ofMillis(10);

  static BenchClients start(LabCluster cluster, Time time) {
    return new BenchClients(
        LabWriter.start(cluster, WRITE_INTERVAL, COMMIT_TIMEOUT, time),
        SplitBrainDetector.start(cluster.nodes(), cluster.writer(), "", time));
  }

  @Override
  public void close() {
    local.close();
    writer.close();
  }
}
