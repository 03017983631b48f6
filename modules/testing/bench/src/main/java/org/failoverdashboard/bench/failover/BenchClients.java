package org.failoverdashboard.bench.failover;

import java.time.Duration;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.lab.writers.LocalWriters;

/**
 * The clients of a failover benchmark.
 *
 * @param writer follows the primary and measures the outage
 * @param local write to every node, to detect two primaries
 */
record BenchClients(LabWriter writer, LocalWriters local) implements AutoCloseable {
  /** Only a timeout makes a client leave an unresponsive primary. */
  static final Duration COMMIT_TIMEOUT = Duration.ofMillis(250);

  private static final Duration WRITE_INTERVAL = Duration.ofMillis(10);
  private static final Duration LOCAL_WRITE_INTERVAL = Duration.ofMillis(20);
  private static final Duration LOCAL_WRITE_TIMEOUT = Duration.ofSeconds(2);

  static BenchClients start(LabCluster cluster, Duration commitTimeout, Time time) {
    return new BenchClients(
        LabWriter.start(cluster, WRITE_INTERVAL, commitTimeout, time),
        LocalWriters.start(cluster, LOCAL_WRITE_INTERVAL, LOCAL_WRITE_TIMEOUT, time));
  }

  @Override
  public void close() {
    local.close();
    writer.close();
  }
}
