package org.failoverdashboard.web.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.web.Clusters;
import org.failoverdashboard.web.live.PushMessage.Slice;
import org.failoverdashboard.web.live.status.ClusterStatus;
import org.failoverdashboard.web.live.status.DashboardState;
import org.failoverdashboard.web.live.status.ObserverStatus;
import org.junit.jupiter.api.Test;

class SlicesTest {
  @Test
  void anEmptyInstallationIsOneSlice() {
    List<Slice> slices = DashboardSnapshotCache.slices(picture(0, 0));

    assertThat(slices).hasSize(1);
    assertThat(slices.getFirst().clusters()).isEmpty();
  }

  @Test
  void everythingStandsInOneSliceAndInItsOrder() {
    DashboardState whole = picture(120, 70);

    List<Slice> slices = DashboardSnapshotCache.slices(whole);

    assertThat(slices).extracting(slice -> slice.clusters().size()).containsExactly(50, 50, 20);
    assertThat(slices.stream().flatMap(slice -> slice.clusters().stream()))
        .containsExactlyElementsOf(whole.clusters());
    assertThat(slices.stream().flatMap(slice -> slice.observers().getFirst().sees().stream()))
        .containsExactlyElementsOf(whole.observers().getFirst().sees());
  }

  @Test
  void whatIsLongestSaysHowManyThereAre() {
    assertThat(DashboardSnapshotCache.slices(picture(1, 51))).hasSize(2);
    assertThat(DashboardSnapshotCache.slices(picture(50, 50))).hasSize(1);
  }

  private static DashboardState picture(int clusters, int sights) {
    ClusterStatus one = ClusterStatus.of(Clusters.orders(1, Clusters.primary()), null);
    List<ObserverStatus.Sees> sees =
        IntStream.range(0, sights)
            .mapToObj(i ->
                new ObserverStatus.Sees(
                    "cluster-" + i, i, Diagnosis.Kind.HEALTHY, "seen", List.of()))
            .toList();
    return new DashboardState(
        "here",
        List.of(new ObserverStatus("here", true, true, false, Instant.EPOCH, 0, sees)),
        IntStream.range(0, clusters)
            .mapToObj(i ->
                new ClusterStatus(
                    "id-" + i,
                    "cluster-" + i,
                    i,
                    null,
                    one.diagnosis(),
                    false,
                    List.of(),
                    one.since(),
                    one.nodes(),
                    null))
            .toList(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of());
  }
}
