package org.failoverdashboard.core.dependents;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.core.api.Dependent.DependentKind;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.api.TrackedDependent.DependentStatus;
import org.failoverdashboard.core.api.TrackedDependent.Sighting;

/**
 * The load balancers that poll a cluster.
 *
 * @param completeFor how long the polls of all instances have been arriving; zero if they do not
 */
public record PollSurvey(Instant at, List<Sighting> sightings, Duration completeFor)
    implements Survey {

  @Override
  public boolean covers(DependentKind kind) {
    return kind == DependentKind.LOAD_BALANCER;
  }

  @Override
  public Optional<DependentStatus> statusIfAbsent(TrackedDependent entry) {
    Duration timeout = entry.last().timeout();
    if (entry.status() == DependentStatus.LOST || at.isBefore(entry.last().at().plus(timeout))) {
      return Optional.of(entry.status());
    }
    return Optional.of(
        completeFor.compareTo(timeout) < 0 ? DependentStatus.UNKNOWN : DependentStatus.LOST);
  }
}
