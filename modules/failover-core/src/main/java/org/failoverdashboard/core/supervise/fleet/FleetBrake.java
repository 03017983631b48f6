package org.failoverdashboard.core.supervise.fleet;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.failoverdashboard.core.api.Storm;
import org.failoverdashboard.core.domain.FleetView;
import org.failoverdashboard.core.domain.StormBrake;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * The mass-failover circuit breaker of this instance. The leader instance emits one event when it
 * trips and one when it clears.
 */
public final class FleetBrake {
  private final StormBrake brake;
  private final Supplier<List<Region>> regions;
  private final Leadership leadership;
  private final EventEmitter emitter;
  private final Actor observer;
  private final Time time;
  private boolean told;

  /**
   * @param regions of the inventory, each with its failure domain
   */
  public FleetBrake(
      StormBrake brake,
      Supplier<List<Region>> regions,
      Leadership leadership,
      EventEmitter emitter,
      Actor observer,
      Time time) {
    this.brake = brake;
    this.regions = regions;
    this.leadership = leadership;
    this.emitter = emitter;
    this.observer = observer;
    this.time = time;
  }

  boolean on() {
    return brake.on();
  }

  /**
   * Evaluates the fleet.
   *
   * @return the mass failure; null if the breaker has not tripped
   */
  @Nullable Storm look(List<ClusterObserved> fleet) {
    Optional<Storm> storm = brake.look(view(fleet), time.nanoTime());
    tell(storm);
    return storm.orElse(null);
  }

  /** Returns the mass failure found by the last evaluation, if any. */
  public Optional<Storm> storm() {
    return brake.storm(time.nanoTime());
  }

  /** Returns the mass failure that losing these nodes would cause, or null. */
  @Nullable Storm foresee(List<ClusterObserved> fleet, Predicate<Node> lost) {
    long now = time.nanoTime();
    return brake.foresee(view(fleet).without(lost, now), now).orElse(null);
  }

  FleetView view(List<ClusterObserved> fleet) {
    return FleetView.of(fleet, regions.get());
  }

  /** Creates the event for a manual release; empty if the breaker has not tripped. */
  public Optional<DomainEvent> releasing(Actor operator, String reason) {
    return storm()
        .map(was ->
            emitter.ofFleet(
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
    takeOff();
    emitter.tell(recorded);
  }

  /**
   * Releases the breaker without an event.
   *
   * @return whether it had tripped
   */
  public boolean takeOff() {
    boolean released = brake.release();
    if (released) {
      forget();
    }
    return released;
  }

  private synchronized void forget() {
    told = false;
  }

  private synchronized void tell(Optional<Storm> storm) {
    if (storm.isEmpty() && told) {
      told = false;
      String reason =
          "all clusters have recovered, or a region failure explains the remaining failures";
      emitter.writeOfFleet("fleet.storm_brake_ended", observer, reason, Map.of());
    } else if (storm.isPresent() && !told && leadership.leading()) {
      told = true;
      Storm now = storm.get();
      emitter.writeOfFleet(
          "fleet.storm_brake_engaged",
          observer,
          now.sentence() + ": automatic failover is blocked until the circuit breaker is released",
          Map.of("failing", now.failing(), "watched", now.watched()));
    }
  }
}
