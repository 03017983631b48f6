package org.failoverdashboard.core.dependents;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.core.api.Dependent.DependentKind;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.api.TrackedDependent.DependentStatus;
import org.failoverdashboard.core.api.TrackedDependent.Sighting;

/**
 * One observation of some kinds of dependents: the polls of load balancers, or the sessions on
 * servers.
 */
public interface Survey {

  Instant at();

  boolean covers(DependentKind kind);

  List<Sighting> sightings();

  /** Returns the next status of a dependent without a sighting, or empty to forget it. */
  Optional<DependentStatus> statusIfAbsent(TrackedDependent entry);
}
