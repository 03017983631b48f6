package org.failoverdashboard.core.supervise.incidents;

import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Lets a failure continue the incident that the same primary has only just recovered from. */
public final class RelapseWindow {
  /** Covers the stall after a restart, until the standbys have reconnected. */
  static final Duration LENGTH = Duration.ofSeconds(10);

  private record Recovery(OpenIncident incident, long term, long nanos) {}

  private @Nullable Recovery last;

  public void recovered(OpenIncident incident, long term, long nowNanos) {
    last = incident.hasActed() ? null : new Recovery(incident, term, nowNanos);
  }

  /** Returns the continued incident, if an outage that began at that time is a relapse. */
  public Optional<OpenIncident> continuation(Node primary, long term, long sinceNanos) {
    return Optional.ofNullable(last)
        .filter(it -> it.term() == term && it.incident().primary().equals(primary.name()))
        .filter(it -> sinceNanos - it.nanos() < LENGTH.toNanos())
        // Commits may have been waiting since before the recovery. The phases must stay in order.
        .map(it ->
            it.incident()
                .relapsedAt(it.nanos() + Math.max(0, sinceNanos - it.nanos()), primary.region()));
  }
}
