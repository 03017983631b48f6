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
 * The storm brake of this observer. The one that leads tells once when it goes on, and when off.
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
   * Looks over the fleet.
   *
   * @return the storm; null while the brake is off
   */
  @Nullable Storm look(List<ClusterObserved> fleet) {
    Optional<Storm> storm = brake.look(view(fleet), time.nanoTime());
    tell(storm);
    return storm.orElse(null);
  }

  /** The storm as of the last look; empty while the brake is off. */
  public Optional<Storm> storm() {
    return brake.storm(time.nanoTime());
  }

  /** The storm there would be, were these nodes gone; null when there would be none. */
  @Nullable Storm foresee(List<ClusterObserved> fleet, Predicate<Node> lost) {
    long now = time.nanoTime();
    return brake.foresee(view(fleet).without(lost, now), now).orElse(null);
  }

  FleetView view(List<ClusterObserved> fleet) {
    return FleetView.of(fleet, regions.get());
  }

  /** What is recorded of an operator who takes the brake off; empty while it is off. */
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

  /** Takes the brake off once that is recorded. */
  public void release(DomainEvent recorded) {
    takeOff();
    emitter.tell(recorded);
  }

  /**
   * Takes the brake off, whether an operator did so here or at another observer.
   *
   * @return whether it was on here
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
      String reason = "every cluster is well, or a lost region explains what is not";
      emitter.writeOfFleet("fleet.storm_brake_ended", observer, reason, Map.of());
    } else if (storm.isPresent() && !told && leadership.leading()) {
      told = true;
      Storm now = storm.get();
      emitter.writeOfFleet(
          "fleet.storm_brake_engaged",
          observer,
          now.sentence() + ": no failover until the storm brake is released",
          Map.of("failing", now.failing(), "watched", now.watched()));
    }
  }
}
