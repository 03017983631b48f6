package org.failoverdashboard.web.live.status;

import org.failoverdashboard.monitoring.api.gate.GateState;
import org.failoverdashboard.monitoring.api.gate.GateStatus;
import org.failoverdashboard.web.live.status.ClusterStatus.NodeStatus;
import org.jspecify.annotations.Nullable;

/** The REST and WebSocket representation of a {@link GateStatus}. */
public record LeaseGateStatus(
    GateState state,
    @Nullable String reason,
    long limitBytes,
    @Nullable Long exposureBytes,
    @Nullable Double exposureMs,
    @Nullable Double commitWaitMs,
    long slowedMs) {

  static LeaseGateStatus from(GateStatus gate) {
    return new LeaseGateStatus(
        gate.state(),
        gate.reason(),
        gate.limitBytes(),
        gate.exposureBytes(),
        NodeStatus.toMillis(gate.exposureTime()),
        NodeStatus.toMillis(gate.commitWait()),
        gate.slowedTime().toMillis());
  }
}
