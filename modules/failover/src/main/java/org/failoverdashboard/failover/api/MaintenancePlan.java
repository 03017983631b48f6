package org.failoverdashboard.failover.api;

import java.util.List;
import org.failoverdashboard.failover.api.MaintenanceJob.JobStep;

/**
 * What a job would do now.
 *
 * @param blockers why it cannot start; empty if it can
 * @param previewDigest the precondition of the job
 */
public record MaintenancePlan(
    List<JobStep> steps, List<String> blockers, List<String> warnings, String previewDigest) {
  public MaintenancePlan {
    steps = List.copyOf(steps);
    blockers = List.copyOf(blockers);
    warnings = List.copyOf(warnings);
  }
}
