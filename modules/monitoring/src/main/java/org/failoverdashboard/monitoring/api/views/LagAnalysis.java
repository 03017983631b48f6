package org.failoverdashboard.monitoring.api.views;

import java.util.List;

/**
 * Why a standby lags, and whether it will catch up.
 *
 * @param summary the cause and its evidence, in full sentences
 * @param blockers the sessions that block replay; empty for other causes, or if none is identified
 */
public record LagAnalysis(
    LagCause cause, String summary, List<BlockingSession> blockers, LagForecast forecast) {

  public LagAnalysis {
    blockers = List.copyOf(blockers);
  }

  /** A session on the standby. Its query is never read, because it can contain private data. */
  public record BlockingSession(int pid, String user) {}
}
