package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.history.TestViews;
import org.failoverdashboard.history.internal.events.EventQueue;
import org.failoverdashboard.history.internal.events.EventRecorder;
import org.failoverdashboard.history.internal.events.RecentHistory;
import org.failoverdashboard.history.internal.playback.ClusterViewRecorder;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.junit.jupiter.api.Test;

class ClusterViewRecorderTest {
  private final ManualTime time = new ManualTime();
  private final EventQueue queue = new EventQueue(8);
  private final EventRecorder events =
      new EventRecorder(new RecentHistory(RecentHistory.Listener.NONE), queue);
  private final ClusterViewRecorder recorder =
      new ClusterViewRecorder(events, new NothingMonitored(), "fra-1", UUID::randomUUID, time);

  @Test
  void recordsViewWithTimestampSentToBrowsers() throws InterruptedException {
    var changed = new ClusterViewChanged(TestViews.deadPrimaryView(), time.now(), time.nanoTime());
    time.pass(Duration.ofMillis(3));

    recorder.changed(changed);

    assertThat(queue.take(8, Duration.ZERO))
        .extracting(DomainEvent::at)
        .containsExactly(changed.at());
  }

  private static final class NothingMonitored implements LiveClusterViews {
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
