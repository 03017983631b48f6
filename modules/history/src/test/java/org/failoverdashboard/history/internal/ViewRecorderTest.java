package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.history.TestViews;
import org.failoverdashboard.history.internal.events.EventQueue;
import org.failoverdashboard.history.internal.events.EventRecorder;
import org.failoverdashboard.history.internal.events.RecentHistory;
import org.failoverdashboard.history.internal.past.ViewRecorder;
import org.failoverdashboard.lab.fixture.ManualTime;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.api.views.LiveState;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.junit.jupiter.api.Test;

class ViewRecorderTest {
  private final ManualTime time = new ManualTime();
  private final EventQueue queue = new EventQueue(8);
  private final EventRecorder events =
      new EventRecorder(new RecentHistory(RecentHistory.Listener.NONE), queue);
  private final ViewRecorder recorder =
      new ViewRecorder(events, new NothingWatched(), "fra-1", UUID::randomUUID, time);

  @Test
  void aViewIsKeptUnderTheMomentThatBrowsersWereTold() throws InterruptedException {
    var changed = new ClusterViewChanged(TestViews.dead(), time.now(), time.nanoTime());
    time.pass(Duration.ofMillis(3));

    recorder.changed(changed);

    assertThat(queue.take(8, Duration.ZERO))
        .extracting(DomainEvent::at)
        .containsExactly(changed.at());
  }

  private static final class NothingWatched implements LiveState {
    @Override
    public List<ClusterView> clusters() {
      return List.of();
    }

    @Override
    public Optional<ClusterView> cluster(String name) {
      return Optional.empty();
    }
  }
}
