package org.failoverdashboard.failover.internal.maintenance;

import java.time.Duration;
import org.failoverdashboard.failover.api.ClientReport;
import org.failoverdashboard.failover.api.ClientReport.ClientState;
import org.failoverdashboard.failover.api.MaintenanceJob.StepState;
import org.failoverdashboard.failover.internal.maintenance.JobRun.StepException;
import org.failoverdashboard.regions.api.hooks.Hook;

/**
 * Waits while the command line client executes a step with the user's own SSH access.
 *
 * <p>Invariant: the job only says when the client may act. It never supplies a command, so an
 * instance gains no privilege on the hosts.
 */
record ClientStep(JobContext context, JobRun run) {
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(30);

  /** Runs a step that consists only of the client's work. The client handles a failover itself. */
  void execute() throws InterruptedException {
    if (run.currentStep().state() == StepState.PENDING) {
      run.enterState(StepState.RUNNING, run.progress());
    }
    awaitResult(() -> {});
  }

  /**
   * @param check runs at each poll, and may stop the job
   */
  void awaitResult(Runnable check) throws InterruptedException {
    ClientReport latest = null;
    long reportNanos = context.time().nanoTime();
    while (true) {
      ClientReport report =
          context
              .store()
              .clientReport(run.storedJob().job().id())
              .filter(it -> it.stepStartedAt().equals(run.currentStep().startedAt()))
              .orElse(null);
      if (report != null && !report.equals(latest)) {
        latest = report;
        reportNanos = context.time().nanoTime();
        if (hasEnded(report)) {
          return;
        }
      }
      if (latest != null) {
        run.reportProgress(latest.detail(), null);
      }
      check.run();
      boolean rebooting = latest != null && latest.state() == ClientState.REBOOTING;
      if (run.hasElapsed(
          reportNanos, rebooting && !run.isCanceled() ? rebootTimeout() : REPORT_TIMEOUT)) {
        throw new StepException(
            "The command line client has stopped reporting. Run the command again in a terminal.");
      }
      run.sleep();
    }
  }

  private boolean hasEnded(ClientReport report) {
    if (report.state() == ClientState.SUCCEEDED || report.state() == ClientState.FAILED) {
      run.recordOutput(report.output());
    }
    if (report.state() == ClientState.FAILED) {
      throw new StepException(report.detail());
    }
    return report.state() == ClientState.SUCCEEDED;
  }

  private Duration rebootTimeout() {
    return context.commands().timeout(Hook.RESTART, run.storedJob().job().cluster());
  }
}
