package org.failoverdashboard.web.playback;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import org.failoverdashboard.history.api.charts.Chart;
import org.failoverdashboard.history.api.charts.Chart.Band;
import org.failoverdashboard.history.api.playback.ClusterPlayback;
import org.failoverdashboard.web.live.status.ClusterStatus;
import org.failoverdashboard.web.live.status.PastDashboardStateService;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's recorded states over a time range, for playback.
 *
 * @param instance the recording instance; null if there was none
 * @param complete false if the changes were truncated
 * @param frames each is valid until the next
 * @param numbers the samples of each node
 */
record PlaybackItem(
    Instant from,
    Instant to,
    @JsonProperty("observer") @Nullable String instance,
    boolean complete,
    List<Frame> frames,
    List<NodeNumbers> numbers) {

  /** From this moment on the cluster looked so. */
  record Frame(Instant at, ClusterStatus cluster) {}

  /**
   * @param node its id
   * @param stepMs for how long a point stands
   */
  record NodeNumbers(String node, long stepMs, List<Point> points) {}

  /** The greatest lag and the mean of the others in a step; null what was not known. */
  record Point(
      Instant at, @Nullable Long lagBytes, @Nullable Double lagMs, @Nullable Double roundTripMs) {}

  static PlaybackItem of(ClusterPlayback playback) {
    return new PlaybackItem(
        playback.from(),
        playback.to(),
        playback.frames().isEmpty() ? null : playback.frames().getFirst().instance(),
        playback.complete(),
        playback.frames().stream()
            .map(frame -> new Frame(frame.changedAt(), PastDashboardStateService.status(frame)))
            .toList(),
        playback.charts().stream().map(PlaybackItem::toNodeNumbers).toList());
  }

  private static NodeNumbers toNodeNumbers(Chart chart) {
    return new NodeNumbers(
        chart.node().toString(),
        chart.stepMs(),
        chart.points().stream().map(PlaybackItem::toPoint).toList());
  }

  private static Point toPoint(Chart.Point point) {
    Band lagBytes = point.lagBytes();
    Band lagMs = point.lagMs();
    Band roundTripMs = point.latencyMs();
    return new Point(
        point.at(),
        lagBytes == null ? null : Long.valueOf(Math.round(lagBytes.max())),
        lagMs == null ? null : roundMillis(lagMs.max()),
        roundTripMs == null ? null : roundMillis(roundTripMs.mean()));
  }

  private static Double roundMillis(double ms) {
    return Math.round(ms * 1e3) / 1e3;
  }
}
