package org.failoverdashboard.regions.api.inventory;

import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The HAProxy ports of a current or deleted cluster.
 *
 * @param port the port for writes
 * @param lastPrimary the name of a deleted cluster's primary; null if it is not known for certain
 */
public record ClusterPort(int port, int readPort, boolean deleted, @Nullable String lastPrimary) {
  public IntStream both() {
    return IntStream.of(port, readPort);
  }
}
