package org.failoverdashboard.history.internal.playback;

import jakarta.inject.Inject;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.domain.playback.ViewChangeThrottle;
import org.failoverdashboard.history.domain.playback.ViewEvents;
import org.failoverdashboard.history.internal.events.EventRecorder;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Records changes of this instance's cluster views for point-in-time queries. */
@SingletonBean
public final class ClusterViewRecorder {
  private final ViewChangeThrottle changes;
  private final EventRecorder recorder;
  private final LiveClusterViews live;
  private final Actor actor;
  private final IdGenerator idGenerator;
  private final Time time;

  @Inject
  public ClusterViewRecorder(
      EventRecorder recorder,
      LiveClusterViews live,
      @Setting.Value(Setting.INSTANCE) String instanceName,
      IdGenerator idGenerator,
      Time time) {
    this.changes = new ViewChangeThrottle(time.nanoTime());
    this.recorder = recorder;
    this.live = live;
    this.actor = Actor.instance(instanceName);
    this.idGenerator = idGenerator;
    this.time = time;
  }

  /** Returns at once. Of one cluster called in the order in which its views were made. */
  public void changed(ClusterViewChanged changed) {
    changes.changed(changed.view(), changed.at(), time.nanoTime()).ifPresent(this::recordView);
  }

  /** Records what waited, since more changed than may be written at once. */
  public void catchUp() {
    Set<ClusterId> monitoredClusters =
        live.clusters().stream().map(ClusterView::id).collect(Collectors.toSet());
    changes.due(monitoredClusters, time.nanoTime()).forEach(this::recordView);
  }

  private void recordView(ViewChangeThrottle.Seen seen) {
    ClusterView view = seen.view();
    recorder.record(
        new DomainEvent(
            idGenerator.next(),
            DomainEvent.viewStream(view.name()),
            ViewEvents.TYPE,
            seen.at(),
            actor,
            null,
            view.diagnosis().evidence(),
            ViewEvents.payload(view)));
  }
}
