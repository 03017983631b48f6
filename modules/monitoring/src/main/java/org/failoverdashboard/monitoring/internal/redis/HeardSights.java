package org.failoverdashboard.monitoring.internal.redis;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.failoverdashboard.monitoring.api.sharing.Sight;
import org.failoverdashboard.monitoring.api.sharing.Sights;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.time.Time;

/**
 * Caches the cluster views that other instances publish through Redis.
 *
 * <p>Invariant: a view expires after the same time as in Redis. Ages use this instance's monotonic
 * clock, so clock skew has no effect.
 */
final class HeardSights implements Sights {
  private static final Logger LOG = System.getLogger(HeardSights.class.getName());

  private record Source(String observer, ClusterId cluster) {}

  private record Heard(Sight sight, long atNanos) {}

  private final String self;
  private final Consumer<Sight> changed;
  private final Time time;
  private final Map<Source, Heard> heard = new ConcurrentHashMap<>();

  /**
   * @param self this instance's name; its own messages are ignored
   * @param changed called when another instance's view changes
   */
  HeardSights(String self, Consumer<Sight> changed, Time time) {
    this.self = self;
    this.changed = changed;
    this.time = time;
  }

  /** Handles a message from the topic, and ignores a malformed one. */
  void heard(String message) {
    try {
      Sight sight = SharedDocument.sight(message);
      if (!sight.observer().equals(self)) {
        take(sight);
      }
    } catch (RuntimeException unreadable) {
      LOG.log(Level.DEBUG, "Ignored a malformed view from another instance", unreadable);
    }
  }

  @Override
  public List<Sight> all() {
    long now = time.nanoTime();
    heard.values().removeIf(it -> now - it.atNanos() > SharedState.TIME_TO_LIVE.toNanos());
    return heard.values().stream()
        .map(it -> aged(it.sight(), Duration.ofNanos(now - it.atNanos())))
        .sorted(Comparator.comparing(Sight::observer).thenComparing(Sight::name))
        .toList();
  }

  private void take(Sight sight) {
    Heard before =
        heard.put(new Source(sight.observer(), sight.cluster()), new Heard(sight, time.nanoTime()));
    if (before == null || !before.sight().saysTheSameAs(sight)) {
      changed.accept(sight);
    }
  }

  private static Sight aged(Sight sight, Duration age) {
    return new Sight(
        sight.observer(),
        sight.cluster(),
        sight.name(),
        sight.term(),
        sight.diagnosis(),
        sight.evidence(),
        sight.unusable(),
        age);
  }
}
