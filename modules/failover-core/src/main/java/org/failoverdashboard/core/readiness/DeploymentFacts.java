package org.failoverdashboard.core.readiness;

import java.util.List;
import org.failoverdashboard.core.api.ClientProblem;
import org.jspecify.annotations.Nullable;

/**
 * The deployment settings that readiness checks depend on.
 *
 * @param rejoins whether a rejoin command is configured
 * @param rejoinsByName whether that command receives the application name to stream with
 * @param controlRegion the region of the control database; null if not configured
 * @param clientProblems the faults of the cluster's poolers and DNS names
 */
public record DeploymentFacts(
    boolean rejoins,
    boolean rejoinsByName,
    @Nullable String controlRegion,
    List<ClientProblem> clientProblems) {

  public DeploymentFacts(boolean rejoins, boolean rejoinsByName, @Nullable String controlRegion) {
    this(rejoins, rejoinsByName, controlRegion, List.of());
  }

  public DeploymentFacts withClientProblems(List<ClientProblem> problems) {
    return new DeploymentFacts(rejoins, rejoinsByName, controlRegion, problems);
  }
}
