package org.failoverdashboard.failover.internal.maintenance;

import jakarta.inject.Inject;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.failover.api.MaintenanceJob.JobState;
import org.failoverdashboard.failover.internal.FailoverErrorLog;
import org.failoverdashboard.failover.internal.maintenance.JobStore.StoredJob;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Keeps a thread running for each active maintenance job while this instance is the leader. */
@SingletonBean
public final class JobExecutor {
  private record Worker(JobRun run, Thread thread) {}

  private final JobContext context;
  private final ThreadFactory threads;
  private final FailoverErrorLog errors;
  private final Map<ClusterId, Worker> workersByCluster = new ConcurrentHashMap<>();

  @Inject
  public JobExecutor(JobContext context, ThreadFactory threads, FailoverErrorLog errors) {
    this.context = context;
    this.threads = threads;
    this.errors = errors;
  }

  /** Starts missing workers and passes on cancellations. Called every second. */
  public void reconcile() {
    // Before the query, so that a job which ends in between is not started again.
    workersByCluster.values().removeIf(it -> !it.thread().isAlive());
    if (!context.leadership().leading()) {
      return;
    }
    for (StoredJob job : context.store().activeJobs()) {
      JobRun run = workersByCluster.computeIfAbsent(job.cluster(), _ -> startWorker(job)).run();
      if (job.job().state() == JobState.CANCELING
          && run.storedJob().job().id().equals(job.job().id())) {
        run.cancel();
      }
    }
    // A former leader may have started a maintenance just after its job ended.
    context.inventory().clusters().stream()
        .filter(it -> !workersByCluster.containsKey(it.id()))
        .forEach(context::releaseNodes);
  }

  private Worker startWorker(StoredJob job) {
    JobRun run = new JobRun(context, job);
    Thread thread =
        threads.newThread(() -> {
          try {
            context.inventory().refresh();
            run.execute();
          } catch (InterruptedException | CancellationException interruption) {
            // The next leader instance continues the job.
          } catch (RuntimeException error) {
            errors.failed("run a restart or rebuild", job.job().cluster(), error);
          }
        });
    thread.setName("job-" + job.job().cluster());
    thread.start();
    return new Worker(run, thread);
  }
}
