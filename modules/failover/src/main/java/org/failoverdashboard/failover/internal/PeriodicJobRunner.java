package org.failoverdashboard.failover.internal;

import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.failoverdashboard.core.plan.FailoverLogException;

/** Runs periodic jobs on the control database, so that a failing job cannot block the others. */
final class PeriodicJobRunner {
  /**
   * SQLSTATE prefixes that concern the whole database rather than one statement: connection,
   * read-only, authentication, missing database, resources, shutdown and I/O.
   */
  private static final Set<String> OUTAGES = Set.of("08", "25006", "28", "3D", "53", "57P", "58");

  /** The code of a job. */
  @FunctionalInterface
  interface Task {
    void run() throws SQLException, FailoverLogException;
  }

  /** A task with a verb phrase that names it in the log. */
  record Job(String action, Task task) {}

  private final List<Job> jobs;
  private final RateLimitedErrorLog errors;
  private final Consumer<String> outage;
  private volatile int first;

  /**
   * @param outage receives the reason when the control database is unavailable
   */
  PeriodicJobRunner(List<Job> jobs, RateLimitedErrorLog errors, Consumer<String> outage) {
    this.jobs = List.copyOf(jobs);
    this.errors = errors;
    this.outage = outage;
  }

  /**
   * Runs every job once. An outage ends the round, because each job would wait for its own timeout.
   * The next round then starts with the following job, in case only that one job loses its
   * connection.
   */
  void runAll() {
    int start = first;
    for (int i = 0; i < jobs.size(); i++) {
      int index = (start + i) % jobs.size();
      if (!run(jobs.get(index))) {
        first = index + 1;
        return;
      }
    }
    first = 0;
  }

  /** Runs one job, and returns false if the control database is unavailable. */
  boolean run(Job job) {
    try {
      job.task().run();
    } catch (SQLException | FailoverLogException | RuntimeException error) {
      errors.failed(job.action(), null, error);
      if (isOutage(error)) {
        outage.accept(String.valueOf(error.getMessage()));
        return false;
      }
    }
    return true;
  }

  private static boolean isOutage(Exception error) {
    SQLException sql = RateLimitedErrorLog.sqlCause(error);
    // The server always sends an SQLSTATE, so an error without one comes from the pool or driver.
    return sql != null
        && (sql.getSQLState() == null || OUTAGES.stream().anyMatch(sql.getSQLState()::startsWith));
  }
}
