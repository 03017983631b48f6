package org.failoverdashboard.core.supervise.fleet;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.domain.RegionOutageDetector;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;

/**
 * The mass-failover circuit breaker of this instance. The leader instance emits one event when it
 * trips and one when it clears.
 */
public final class FailoverCircuitBreaker {
  private final MassFailureDetector massFailures;
  private final Supplier<List<Region>> regions;
  private final Leadership leadership;
  private final EventEmitter emitter;
  private final Actor observer;
  private final Time time;
  private boolean told;

  /**
   * @param regions of the inventory, each with its failure domain
   */
  public FailoverCircuitBreaker(
      MassFailureDetector massFailures,
      Supplier<List<Region>> regions,
      Leadership leadership,
      EventEmitter emitter,
      Actor observer,
      Time time) {
    this.massFailures = massFailures;
    this.regions = regions;
    this.leadership = leadership;
    this.emitter = emitter;
    this.observer = observer;
    this.time = time;
  }

  boolean isTripped() {
    return massFailures.isTripped();
  }

  /**
   * Evaluates the fleet.
   *
   * @return the mass failure; null if the breaker has not tripped
   */
  @Nullable MassFailure evaluate(List<ClusterObserved> fleet) {
    Optional<MassFailure> storm = massFailures.update(view(fleet), time.nanoTime());
    emitChange(storm);
    return storm.orElse(null);
  }

  /** Returns the mass failure found by the last evaluation, if any. */
  public Optional<MassFailure> massFailure() {
    return massFailures.massFailure(time.nanoTime());
  }

  /** Returns the mass failure that losing these nodes would cause, or null. */
  @Nullable MassFailure predict(List<ClusterObserved> fleet, Predicate<Node> lost) {
    long now = time.nanoTime();
    return massFailures.predict(view(fleet).without(lost, now), now).orElse(null);
  }

  RegionOutageDetector view(List<ClusterObserved> fleet) {
    return RegionOutageDetector.of(fleet, regions.get());
  }

  /** Creates the event for a manual release; empty if the breaker has not tripped. */
  public Optional<DomainEvent> releaseEvent(Actor operator, String reason) {
    return massFailure()
        .map(was ->
            emitter.fleetEvent(
                "fleet.storm_brake_released",
                operator,
                reason,
                Map.of(
                    "failing", was.failing(),
                    "watched", was.watched(),
                    "lasting_ms", was.lasting().toMillis())));
  }

  /** Releases the breaker after its event has been stored. */
  public void release(DomainEvent recorded) {
    reset();
    emitter.publish(recorded);
  }

  /**
   * Releases the breaker without an event.
   *
   * @return whether it had tripped
   */
  public boolean reset() {
    boolean released = massFailures.release();
    if (released) {
      forget();
    }
    return released;
  }

  private synchronized void forget() {
    told = false;
  }

  private synchronized void emitChange(Optional<MassFailure> storm) {
    if (storm.isEmpty() && told) {
      told = false;
      String reason =
          "enough clusters have recovered, or a region failure explains the remaining failures";
      emitter.writeFleetEvent("fleet.storm_brake_ended", observer, reason, Map.of());
    } else if (storm.isPresent() && !told && leadership.leading()) {
      told = true;
      MassFailure now = storm.get();
      emitter.writeFleetEvent(
          "fleet.storm_brake_engaged",
          observer,
          now.describe() + ": automatic failover is blocked until the circuit breaker is released",
          Map.of("failing", now.failing(), "watched", now.watched()));
    }
  }
}
