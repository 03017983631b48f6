package org.failoverdashboard.web.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.web.Clusters;
import org.failoverdashboard.web.live.PushMessage.Slice;
import org.failoverdashboard.web.live.status.ClusterStatus;
import org.failoverdashboard.web.live.status.DashboardState;
import org.failoverdashboard.web.live.status.InstanceStatus;
import org.junit.jupiter.api.Test;

class SlicesTest {
  @Test
  void emptyInstallationProducesOneSnapshotSlice() {
    List<Slice> slices = DashboardSnapshotCache.slices(dashboardState(0, 0));

    assertThat(slices).hasSize(1);
    assertThat(slices.getFirst().clusters()).isEmpty();
  }

  @Test
  void everyItemAppearsInOneSliceInOrder() {
    DashboardState fullState = dashboardState(120, 70);

    List<Slice> slices = DashboardSnapshotCache.slices(fullState);

    assertThat(slices).extracting(slice -> slice.clusters().size()).containsExactly(50, 50, 20);
    assertThat(slices.stream().flatMap(slice -> slice.clusters().stream()))
        .containsExactlyElementsOf(fullState.clusters());
    assertThat(slices.stream().flatMap(slice -> slice.instances().getFirst().sees().stream()))
        .containsExactlyElementsOf(fullState.instances().getFirst().sees());
  }

  @Test
  void longestListDeterminesSliceCount() {
    assertThat(DashboardSnapshotCache.slices(dashboardState(1, 51))).hasSize(2);
    assertThat(DashboardSnapshotCache.slices(dashboardState(50, 50))).hasSize(1);
  }

  private static DashboardState dashboardState(int clusters, int instanceViews) {
    ClusterStatus status = ClusterStatus.of(Clusters.ordersCluster(1, Clusters.primary()), null);
    List<InstanceStatus.Sees> sees =
        IntStream.range(0, instanceViews)
            .mapToObj(i ->
                new InstanceStatus.Sees(
                    "cluster-" + i, i, Diagnosis.Kind.HEALTHY, "seen", List.of()))
            .toList();
    var instance = new InstanceStatus("here", true, true, false, Instant.EPOCH, 0, sees);
    return with(
        with(Clusters.emptyState(), DashboardState::instances, List.of(instance)),
        DashboardState::clusters,
        IntStream.range(0, clusters)
            .mapToObj(i -> with(status, ClusterStatus::id, "id-" + i))
            .toList());
  }
}
