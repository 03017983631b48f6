package org.failoverdashboard.core.supervise.fleet;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.domain.RegionOutageDetector;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.ClusterId;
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
  private final Actor instanceActor;
  private final Time time;
  private boolean tripReported;

  /**
   * @param regions of the inventory, each with its failure domain
   */
  public FailoverCircuitBreaker(
      MassFailureDetector massFailures,
      Supplier<List<Region>> regions,
      Leadership leadership,
      EventEmitter emitter,
      Actor instanceActor,
      Time time) {
    this.massFailures = massFailures;
    this.regions = regions;
    this.leadership = leadership;
    this.emitter = emitter;
    this.instanceActor = instanceActor;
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
  @Nullable MassFailure evaluate(List<ClusterObserved> clusters) {
    Optional<MassFailure> massFailure =
        massFailures.update(outageDetector(clusters), time.nanoTime());
    emitTripChange(massFailure);
    return massFailure.orElse(null);
  }

  /** Returns the mass failure found by the last evaluation, if any. */
  public Optional<MassFailure> massFailure() {
    return massFailures.massFailure(time.nanoTime());
  }

  /** Digests the clusters that a release applies to, so that it cannot cover later failures. */
  public String releaseDigest() {
    return PreviewDigest.of(
        massFailures.blockedClusters().stream().map(ClusterId::value).sorted().toList());
  }

  /** Returns the mass failure that losing these nodes would cause, or null. */
  @Nullable MassFailure predict(List<ClusterObserved> clusters, Predicate<Node> isLost) {
    long now = time.nanoTime();
    return massFailures.predict(outageDetector(clusters).without(isLost, now), now).orElse(null);
  }

  RegionOutageDetector outageDetector(List<ClusterObserved> clusters) {
    return RegionOutageDetector.of(clusters, regions.get());
  }

  /** Creates the event for a manual release; empty if the breaker has not tripped. */
  public Optional<DomainEvent> releaseEvent(Actor operator, String reason) {
    return massFailure()
        .map(massFailure ->
            emitter.fleetEvent(
                "fleet.storm_brake_released",
                operator,
                reason,
                Map.of(
                    "failing", massFailure.failing(),
                    "watched", massFailure.monitored(),
                    "lasting_ms", massFailure.lasting().toMillis())));
  }

  /** Releases the breaker after its event has been stored. */
  public void release(DomainEvent event) {
    reset();
    emitter.publish(event);
  }

  /**
   * Releases the breaker without an event.
   *
   * @return whether it had tripped
   */
  public boolean reset() {
    boolean released = massFailures.release();
    if (released) {
      resetTripReported();
    }
    return released;
  }

  private synchronized void resetTripReported() {
    tripReported = false;
  }

  private synchronized void emitTripChange(Optional<MassFailure> massFailure) {
    if (massFailure.isEmpty() && tripReported) {
      tripReported = false;
      String reason =
          "enough clusters have recovered, or a region failure explains the remaining failures";
      emitter.writeFleetEvent("fleet.storm_brake_ended", instanceActor, reason, Map.of());
    } else if (massFailure.isPresent() && !tripReported && leadership.leading()) {
      tripReported = true;
      MassFailure now = massFailure.get();
      emitter.writeFleetEvent(
          "fleet.storm_brake_engaged",
          instanceActor,
          now.describe() + ": automatic failover is blocked until the circuit breaker is released",
          Map.of("failing", now.failing(), "watched", now.monitored()));
    }
  }
}
