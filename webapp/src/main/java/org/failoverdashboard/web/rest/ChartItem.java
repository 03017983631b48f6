package org.failoverdashboard.web.rest;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.failoverdashboard.history.api.charts.Chart;
import org.jspecify.annotations.Nullable;

/**
 * The REST representation of a chart.
 *
 * @param instance the instance that took the samples; null if the node was never sampled
 * @param level the coarsest resolution used: {@code raw}, {@code minute} or {@code hour}
 * @param stepMs the interval that one point covers
 */
public record ChartItem(
    String cluster,
    String node,
    @JsonProperty("observer") @Nullable String instance,
    String level,
    Instant from,
    Instant to,
    long stepMs,
    List<Chart.Point> points) {
  static ChartItem of(String cluster, String node, Chart chart) {
    return new ChartItem(
        cluster,
        node,
        chart.instance(),
        chart.level().name().toLowerCase(Locale.ROOT),
        chart.from(),
        chart.to(),
        chart.stepMs(),
        chart.points());
  }
}
