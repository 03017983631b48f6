package org.failoverdashboard.core.readiness;

import java.util.List;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.archive.ArchiveGap;
import org.jspecify.annotations.Nullable;

/**
 * The deployment settings that readiness checks depend on.
 *
 * @param rejoins whether a rejoin command is configured
 * @param rejoinsByName whether that command receives the application name to stream with
 * @param stopsPrimary whether that command can stop a primary for a switchover
 * @param controlRegion the region of the control primary; null if unknown
 * @param betterControlRegion a region with an instance and fewer primaries; null if there is none
 * @param clientProblems the faults of the cluster's poolers and DNS names
 */
public record DeploymentFacts(
    boolean rejoins,
    boolean rejoinsByName,
    boolean stopsPrimary,
    @Nullable String controlRegion,
    @Nullable String betterControlRegion,
    List<ClientProblem> clientProblems,
    List<HostCheck> hostChecks,
    List<ArchiveGap> archiveGaps) {

  public DeploymentFacts withClientProblems(List<ClientProblem> problems) {
    return new DeploymentFacts(
        rejoins,
        rejoinsByName,
        stopsPrimary,
        controlRegion,
        betterControlRegion,
        problems,
        hostChecks,
        archiveGaps);
  }

  /** Host access replaces the configured rejoin command. */
  public DeploymentFacts withHosts(HostFacts hosts) {
    return new DeploymentFacts(
        rejoins || hosts.managed(),
        rejoinsByName || hosts.managed(),
        stopsPrimary || hosts.managed(),
        controlRegion,
        betterControlRegion,
        clientProblems,
        hosts.checks(),
        archiveGaps);
  }

  public DeploymentFacts withArchiveGaps(List<ArchiveGap> gaps) {
    return new DeploymentFacts(
        rejoins,
        rejoinsByName,
        stopsPrimary,
        controlRegion,
        betterControlRegion,
        clientProblems,
        hostChecks,
        gaps);
  }
}
