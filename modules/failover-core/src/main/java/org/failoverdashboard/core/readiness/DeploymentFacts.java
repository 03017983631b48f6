package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Set;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.api.InstallationLayout;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.archive.ArchiveGap;
import org.failoverdashboard.monitoring.api.sharing.PeerView;
import org.failoverdashboard.monitoring.api.views.ReplayBacklog;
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
 * @param safeguards those that the cluster is expected to have
 * @param peerViews the other instances' views in which a probe fails
 * @param replayBacklogs those of the cluster's standbys
 */
public record DeploymentFacts(
    boolean rejoins,
    boolean rejoinsByName,
    boolean stopsPrimary,
    @Nullable String controlRegion,
    @Nullable String betterControlRegion,
    List<ClientProblem> clientProblems,
    List<HostCheck> hostChecks,
    List<ArchiveGap> archiveGaps,
    Set<Safeguard> safeguards,
    List<PeerView> peerViews,
    List<ReplayBacklog> replayBacklogs,
    InstallationLayout layout,
    List<TrackedDependent> dependents) {
  /** Creates the facts that all clusters share. */
  public DeploymentFacts(
      boolean rejoins,
      boolean rejoinsByName,
      boolean stopsPrimary,
      @Nullable String controlRegion,
      @Nullable String betterControlRegion) {
    this(
        rejoins,
        rejoinsByName,
        stopsPrimary,
        controlRegion,
        betterControlRegion,
        List.of(),
        List.of(),
        List.of(),
        Set.of(),
        List.of(),
        List.of(),
        InstallationLayout.UNKNOWN,
        List.of());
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
        archiveGaps,
        safeguards,
        peerViews,
        replayBacklogs,
        layout,
        dependents);
  }

  /** Adds what is known about the instances. */
  public DeploymentFacts withInstances(InstallationLayout current, List<PeerView> views) {
    return new DeploymentFacts(
        rejoins,
        rejoinsByName,
        stopsPrimary,
        controlRegion,
        betterControlRegion,
        clientProblems,
        hostChecks,
        archiveGaps,
        safeguards,
        views,
        replayBacklogs,
        current,
        dependents);
  }

  /** Adds the facts of one cluster. */
  public DeploymentFacts withCluster(
      List<ClientProblem> problems,
      List<ArchiveGap> gaps,
      List<TrackedDependent> remembered,
      List<ReplayBacklog> backlogs,
      Set<Safeguard> expected) {
    return new DeploymentFacts(
        rejoins,
        rejoinsByName,
        stopsPrimary,
        controlRegion,
        betterControlRegion,
        problems,
        hostChecks,
        gaps,
        expected,
        peerViews,
        backlogs,
        layout,
        remembered);
  }
}
