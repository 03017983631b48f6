package org.failoverdashboard.core.domain;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.core.api.Storm;
import org.failoverdashboard.core.domain.FleetView.Loss;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/**
 * Notices when too large a share of the fleet fails together and no lost region explains it, and
 * then keeps every automatic failover back until an operator releases it, until a lost region
 * explains what still fails, or until every cluster has been well for a while.
 *
 * <p>Clusters fail together when they were all failing within a short window: one that was failed
 * over in between still counts, so that a storm is noticed whose first gusts were answered. After a
 * release those that were failing then no longer count until they were well; nor does a cluster
 * that was failing a while before others do, as one that nobody may replace, or one that was lost
 * with its region before another region is. Where nobody elsewhere testifies that its place alone
 * is at fault, that while is longer.
 *
 * <p>Times are the observer's monotonic clock. Safe for use by several threads.
 */
public final class StormBrake {
  /**
   * @param share the brake goes on when at least one in so many clusters fails
   * @param atLeast and at least so many: two that share a region may well fail together
   * @param together failing so shortly after one another counts as at once
   * @param known what has been failing for so long while the brake was off belongs to no storm,
   *     whatever explains it
   */
  public record Limits(int share, int atLeast, Duration together, Duration known) {
    public static final Limits DEFAULT =
        new Limits(3, 3, Duration.ofSeconds(10), Duration.ofMinutes(1));
  }

  /**
   * @param explained whether a lost region explained it once
   */
  private record Failing(Loss loss, long firstNanos, long lastNanos, boolean explained) {
    Failing explain() {
      return new Failing(loss, firstNanos, lastNanos, true);
    }
  }

  private final Limits limits;
  private final Map<ClusterId, Failing> lately = new HashMap<>();
  private final Set<ClusterId> apart = new HashSet<>();
  private @Nullable Long onSinceNanos;
  private String picture = "";
  private int lastWatched;

  public StormBrake(Limits limits) {
    this.limits = limits;
  }

  /**
   * Takes in which clusters fail now.
   *
   * @return the storm while the brake is on
   */
  public synchronized Optional<Storm> look(FleetView fleet, long nowNanos) {
    Map<ClusterId, Loss> losses = fleet.losses(nowNanos);
    apart.retainAll(losses.keySet());
    lately.values().removeIf(failing -> longAgo(failing, nowNanos));
    if (lately.isEmpty()) {
      onSinceNanos = null;
    }
    losses.forEach((cluster, loss) -> takeIn(cluster, loss, fleet, nowNanos));
    lastWatched = fleet.guarded().size();
    boolean calm =
        lately.isEmpty() || (onSinceNanos == null && !tooMany(lately.size(), lastWatched));
    Optional<String> unexplained =
        calm ? Optional.empty() : fleet.unexplained(lost(lately.values()), nowNanos);
    if (!calm && unexplained.isEmpty()) {
      lately.replaceAll((_, failing) -> failing.explain());
    }
    if (unexplained.isEmpty()) {
      onSinceNanos = null;
    } else if (onSinceNanos == null) {
      onSinceNanos = nowNanos;
    }
    picture = unexplained.orElse("");
    return storm(nowNanos);
  }

  private void takeIn(ClusterId cluster, Loss loss, FleetView fleet, long nowNanos) {
    Failing before = lately.get(cluster);
    if (before != null && !before.loss().region().equals(loss.region())) {
      // The primary is another one: the cluster was failed over, and fails again.
      before = null;
    }
    long first = before == null ? nowNanos : before.firstNanos();
    boolean explained = before != null && before.explained();
    long failing = nowNanos - first;
    boolean apartFromOthers =
        failing > limits.known().toNanos()
            || (failing > limits.together().toNanos()
                && (explained || fleet.unexplained(List.of(loss), nowNanos).isEmpty()));
    if (onSinceNanos == null && apartFromOthers) {
      apart.add(cluster);
    }
    if (apart.contains(cluster)) {
      lately.remove(cluster);
    } else {
      lately.put(cluster, new Failing(loss, first, nowNanos, explained));
    }
  }

  private boolean longAgo(Failing failing, long nowNanos) {
    return nowNanos - failing.lastNanos() > limits.together().toNanos();
  }

  private static Collection<Loss> lost(Collection<Failing> failing) {
    return failing.stream().map(Failing::loss).toList();
  }

  /** True while the brake is on, as of the last look. */
  public synchronized boolean on() {
    return onSinceNanos != null;
  }

  /** The storm as of the last look; empty while the brake is off. */
  public synchronized Optional<Storm> storm(long nowNanos) {
    return onSinceNanos == null
        ? Optional.empty()
        : Optional.of(
            new Storm(
                lately.size(), lastWatched, Duration.ofNanos(nowNanos - onSinceNanos), picture));
  }

  /**
   * The storm there would be, were the fleet to look like this. Nothing is taken in: what is only
   * supposed must not put the brake on.
   */
  public synchronized Optional<Storm> foresee(FleetView supposed, long nowNanos) {
    Map<ClusterId, Loss> together = new HashMap<>(supposed.losses(nowNanos));
    together.keySet().removeAll(apart);
    lately.forEach((cluster, failing) -> {
      if (!longAgo(failing, nowNanos)) {
        together.putIfAbsent(cluster, failing.loss());
      }
    });
    int watched = supposed.guarded().size();
    Long since = onSinceNanos;
    if (together.isEmpty() || (since == null && !tooMany(together.size(), watched))) {
      return Optional.empty();
    }
    Duration lasting = since == null ? Duration.ZERO : Duration.ofNanos(nowNanos - since);
    return supposed
        .unexplained(together.values(), nowNanos)
        .map(why -> new Storm(together.size(), watched, lasting, why));
  }

  /**
   * An operator takes the brake off: what fails now is no storm. While it is off there is nothing
   * to take off: what fails by then counts as before.
   *
   * @return whether it was on
   */
  public synchronized boolean release() {
    if (onSinceNanos == null) {
      return false;
    }
    apart.addAll(lately.keySet());
    lately.clear();
    onSinceNanos = null;
    return true;
  }

  private boolean tooMany(int together, int watched) {
    return together >= limits.atLeast() && together * limits.share() >= watched;
  }
}
