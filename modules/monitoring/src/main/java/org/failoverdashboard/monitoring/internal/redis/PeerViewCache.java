package org.failoverdashboard.monitoring.internal.redis;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.sharing.PeerView;
import org.failoverdashboard.monitoring.api.sharing.PeerViews;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/**
 * Caches the cluster views that other instances publish through Redis.
 *
 * <p>Invariant: a view expires after the same time as in Redis. Ages use this instance's monotonic
 * clock, so clock skew has no effect.
 */
final class PeerViewCache implements PeerViews {
  private static final Logger LOG = System.getLogger(PeerViewCache.class.getName());

  private record Source(String instance, ClusterId cluster) {}

  private record Heard(PeerView sight, long atNanos) {}

  private final String instanceName;
  private final Consumer<PeerView> onChange;
  private final Time time;
  private final Map<Source, Heard> heard = new ConcurrentHashMap<>();

  /**
   * @param instanceName this instance's name; its own messages are ignored
   * @param onChange called when another instance's view changes
   */
  PeerViewCache(String instanceName, Consumer<PeerView> onChange, Time time) {
    this.instanceName = instanceName;
    this.onChange = onChange;
    this.time = time;
  }

  /** Handles a message from the topic, and ignores a malformed one. */
  void onMessage(String message) {
    try {
      PeerView peerView = SharedViewMessage.parsePeerView(message);
      if (!peerView.instance().equals(instanceName)) {
        storeView(peerView);
      }
    } catch (RuntimeException parseFailure) {
      LOG.log(Level.DEBUG, "Ignored a malformed view from another instance", parseFailure);
    }
  }

  @Override
  public List<PeerView> all() {
    long now = time.nanoTime();
    heard.values().removeIf(it -> now - it.atNanos() > RedisKeyLayout.TIME_TO_LIVE.toNanos());
    return heard.values().stream()
        .map(it -> withAge(it.sight(), Duration.ofNanos(now - it.atNanos())))
        .sorted(Comparator.comparing(PeerView::instance).thenComparing(PeerView::name))
        .toList();
  }

  private void storeView(PeerView peerView) {
    Heard previousEntry =
        heard.put(
            new Source(peerView.instance(), peerView.cluster()),
            new Heard(peerView, time.nanoTime()));
    if (previousEntry == null || !previousEntry.sight().hasSameState(peerView)) {
      onChange.accept(peerView);
    }
  }

  private static PeerView withAge(PeerView peerView, Duration age) {
    return new PeerView(
        peerView.instance(),
        peerView.cluster(),
        peerView.name(),
        peerView.term(),
        peerView.diagnosis(),
        peerView.evidence(),
        peerView.unusable(),
        age);
  }
}
