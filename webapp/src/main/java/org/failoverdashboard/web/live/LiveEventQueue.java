package org.failoverdashboard.web.live;

import com.fasterxml.jackson.databind.ObjectMapper;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.ReadinessChanged;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.api.incidents.IncidentChanged;
import org.failoverdashboard.monitoring.api.sharing.PeerViews.PeerViewChanged;
import org.failoverdashboard.monitoring.api.simulation.FaultSimulationService;
import org.failoverdashboard.monitoring.api.simulation.FaultSimulationService.SimulationsChanged;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.regions.api.inventory.Inventory.InventoryChanged;
import org.failoverdashboard.web.live.BrowserChannel.Wire;
import org.failoverdashboard.web.live.LiveFeed.Change;
import org.failoverdashboard.web.live.status.ClusterStatus;
import org.failoverdashboard.web.live.status.DashboardState.Degraded;
import org.failoverdashboard.web.live.status.DashboardStateService;
import org.failoverdashboard.web.live.status.DegradedComponents;
import org.failoverdashboard.web.live.status.InstanceStatusService;
import org.failoverdashboard.web.live.status.ReadinessSummaries;
import org.failoverdashboard.web.metrics.PushMetrics;
import org.jspecify.annotations.Nullable;

/** Queues CDI events for the thread that pushes updates to browsers. */
@ApplicationScoped
public class LiveEventQueue {
  private static final System.Logger LOG = System.getLogger(LiveEventQueue.class.getName());

  /**
   * The queue limits for one browser. They cover at least half a second of shared frames, plus a
   * thousand clusters and two instances' views of each. Resending everything would cost more than
   * sending this backlog.
   */
  private static final BrowserChannel.Room ROOM = new BrowserChannel.Room(128, 4_096);

  /** Of so many frames to a browser one is timed: to write each down took 6 % of sending them. */
  private static final int TIMING_SAMPLE_INTERVAL = 16;

  private final LiveFeedRunner runner =
      new LiveFeedRunner(this::newFeed, this::currentStateChanges, this::recordSessionCount);

  @Inject private DegradedComponents components;
  @Inject private DashboardStateService stateService;
  @Inject private InstanceStatusService instanceStatus;
  @Inject private FaultSimulationService simulationService;
  @Inject private LiveClusterViews live;
  @Inject private ReadinessSummaries summaries;
  @Inject private ObjectMapper jsonMapper;
  @Inject private IdGenerator idGenerator;
  @Inject private Time time;
  @Inject private PushMetrics metrics;
  @Inject private SendExecutor sendExecutor;

  /** Returns the executor that all sessions share for their writes. */
  Executor sender() {
    return sendExecutor;
  }

  /**
   * Runs before other listeners to keep the display latency low (CDI 4.1, ordering by
   * {@code @Priority}).
   */
  void onChanged(@Observes @Priority(0) ClusterViewChanged changed) {

    runner.offer(() ->
        new Change.ViewChanged(toViewUpdate(changed.view(), changed.at(), changed.atNanos())));
  }

  void onChanged(@Observes ReadinessChanged changed) {
    live.cluster(changed.cluster().name()).ifPresent(this::refreshReadiness);
  }

  private void refreshReadiness(ClusterView view) {
    summaries.refresh(view.id(), readiness -> pushReadiness(view.name(), readiness));
  }

  private void pushReadiness(String cluster, ClusterStatus.Ready readiness) {
    // In this order: a view that becomes known in between counts as newer, with its own moment.
    long sinceNanos = time.nanoTime();
    Instant timestamp = time.now();
    live.cluster(cluster)
        .ifPresent(view ->
            runner.offer(() ->
                new Change.ReadinessMoved(toViewUpdate(view, timestamp, sinceNanos), readiness)));
  }

  void onChanged(@Observes IncidentChanged changed) {
    runner.offer(() -> new Change.IncidentMoved(changed.incident(), time.nanoTime()));
  }

  void onEventRecorded(@Observes RecordedEvent recorded) {
    runner.offer(() -> new Change.Happened(recorded.event(), time.nanoTime()));
  }

  void onChanged(@Observes PeerViewChanged changed) {
    runner.offer(() ->
        new Change.SightMoved(
            changed.sight().instance(),
            InstanceStatusService.item(changed.sight()),
            time.nanoTime()));
  }

  void onChanged(@Observes InventoryChanged changed) {
    runner.offer(Change.InventoryMoved::new);
  }

  /** Rare, and every cluster may look another way: everybody gets everything anew. */
  void onChanged(@Observes SimulationsChanged changed) {
    runner.offer(Change.InventoryMoved::new);
  }

  /** A second has passed. */
  void tick(List<Degraded> degraded) {
    runner.offer(() -> new Change.InstancesChanged(instanceStatus.now(), time.nanoTime()));
    runner.offer(() -> new Change.Tick(degraded));
    summaries.due(live.clusters()).forEach(this::refreshReadiness);
  }

  /** A browser came; it is sent what its owner may see until {@link #leave}. */
  BrowserChannel join(Wire wire, VisibleClusters visibleClusters, Change.@Nullable Seen seen) {
    BrowserChannel channel = new BrowserChannel(wire, visibleClusters, ROOM, new ChannelListener());
    runner.join(new Change.Joined(channel, seen));
    return channel;
  }

  void leave(BrowserChannel channel) {
    runner.offer(() -> new Change.Left(channel));
  }

  /** Feeds the browsers until the thread is interrupted. */
  void run() {
    // Registers the metrics, which must exist before the first browser connects.
    recordSessionCount(0);

    while (!Thread.currentThread().isInterrupted()) {
      try {
        runner.step();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      } catch (RuntimeException failure) {
        LOG.log(System.Logger.Level.ERROR, "A change could not be pushed to browsers", failure);
      }
    }
  }

  private LiveFeed newFeed() {
    return new LiveFeed(idGenerator.next().toString(), stateService::now, jsonMapper, time);
  }

  private List<Change> currentStateChanges() {
    long sinceNanos = time.nanoTime();
    Instant timestamp = time.now();
    List<Change> changes = new ArrayList<>();
    for (ClusterView view : live.clusters()) {
      UpdateThrottle.Due due = toViewUpdate(view, timestamp, sinceNanos);
      ClusterStatus.Ready readiness = summaries.of(view.id());
      changes.add(
          readiness == null
              ? new Change.ViewChanged(due)
              : new Change.ReadinessMoved(due, readiness));
    }
    changes.add(new Change.InstancesChanged(instanceStatus.now(), sinceNanos));
    changes.add(new Change.Tick(components.degraded()));
    return changes;
  }

  private UpdateThrottle.Due toViewUpdate(ClusterView view, Instant timestamp, long sinceNanos) {
    return new UpdateThrottle.Due(simulationService.applyTo(view), timestamp, sinceNanos);
  }

  private void recordSessionCount(int sessions) {
    metrics.sessions(sessions);
  }

  /** What becomes of one browser's frames. */
  private final class ChannelListener implements BrowserChannel.Listener {
    private int frameCount;

    @Override
    public void sent(WebSocketFrame frame) {
      if (frameCount++ % TIMING_SAMPLE_INTERVAL == 0) {
        metrics.sent(time.nanoTime() - frame.sinceNanos());
      }
    }

    @Override
    public void readsAgain(BrowserChannel channel) {
      runner.offer(() -> new Change.ReadsAgain(channel));
    }
  }
}
