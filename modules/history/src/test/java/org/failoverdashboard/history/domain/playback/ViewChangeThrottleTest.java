package org.failoverdashboard.history.domain.playback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;
import static org.failoverdashboard.history.TestViews.START_TIME;
import static org.failoverdashboard.history.TestViews.deadPrimaryView;
import static org.failoverdashboard.history.TestViews.healthyView;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.junit.jupiter.api.Test;

class ViewChangeThrottleTest {
  private static final long SECOND_NANOS = 1_000_000_000;

  private final ViewChangeThrottle changes = new ViewChangeThrottle(0);

  @Test
  void recordsFirstViewAndEveryStateChange() {
    assertThat(offerChange(healthyView(), 0)).isTrue();
    assertThat(offerChange(deadPrimaryView(), 1)).isTrue();
    assertThat(offerChange(healthyView(), 2)).isTrue();
  }

  @Test
  void recordsTagChanges() {
    offerChange(healthyView(), 0);

    assertThat(offerChange(withTag(healthyView(), "tier-2"), 1)).isTrue();
  }

  private static ClusterView withTag(ClusterView view, String tag) {
    return with(view, ClusterView::tags, List.of(tag));
  }

  @Test
  void ignoresMetricAndMessageChanges() {
    offerChange(healthyView(), 0);

    assertThat(offerChange(healthyView().with(withChangedMetrics(healthyView().nodes())), 1))
        .isFalse();
    assertThat(pollDue(SECOND_NANOS)).isEmpty();
  }

  @Test
  void throttlesFlappingClusterToOneEventPerSecond() {
    int recordedCount = 0;
    for (int tick = 0; tick < 3_000; tick++) {
      recordedCount +=
          offerChange(tick % 2 == 0 ? deadPrimaryView() : healthyView(), tick * SECOND_NANOS / 10)
              ? 1
              : 0;
    }

    assertThat(recordedCount).isBetween(300, 370);
  }

  @Test
  void recordsThrottledChangeLaterWithOriginalTime() {
    int flaps = 0;
    while (offerChange(flaps % 2 == 0 ? deadPrimaryView() : healthyView(), 0)) {
      flaps++;
    }
    ClusterView last = flaps % 2 == 0 ? deadPrimaryView() : healthyView();

    assertThat(pollDue(1)).isEmpty();
    assertThat(pollDue(2 * SECOND_NANOS))
        .containsExactly(new ViewChangeThrottle.Seen(last, START_TIME));
    assertThat(pollDue(4 * SECOND_NANOS)).isEmpty();
  }

  @Test
  void forgetsClusterThatIsNoLongerMonitored() {
    offerChange(healthyView(), 0);
    changes.due(Set.of(), 1);

    assertThat(offerChange(healthyView(), 2)).isTrue();
  }

  private boolean offerChange(ClusterView view, long nanos) {
    return changes.changed(view, START_TIME, nanos).isPresent();
  }

  private List<ViewChangeThrottle.Seen> pollDue(long nanos) {
    return changes.due(Set.of(healthyView().id()), nanos);
  }

  private static List<NodeView> withChangedMetrics(List<NodeView> nodes) {
    return nodes.stream()
        .map(node -> with(node, NodeView::detail, "in other words"))
        .map(node -> with(node, NodeView::position, new Lsn(5_000)))
        .map(node -> with(node, NodeView::replayed, new Lsn(5_000)))
        .map(node -> with(with(node, NodeView::lagBytes, 0L), NodeView::lagTime, null))
        .map(node -> with(node, NodeView::roundTrip, null))
        .map(node -> with(node, NodeView::lastAnswerAt, Instant.EPOCH))
        .toList();
  }
}
