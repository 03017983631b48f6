package org.failoverdashboard.monitoring.domain.lag;

import java.util.List;
import org.failoverdashboard.monitoring.api.views.LagAnalysis.BlockingSession;

/**
 * The wait events of a standby's replication processes, as {@code type/event}. An empty value means
 * that the process was running.
 *
 * @param blockers the holders of the lock that replay waits for, or of the oldest snapshots
 */
public record WaitSample(String startup, String receiver, List<BlockingSession> blockers) {
  public WaitSample {
    blockers = List.copyOf(blockers);
  }
}
