package org.failoverdashboard.web.page;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.failoverdashboard.history.api.charts.Chart;
import org.failoverdashboard.history.api.charts.Chart.Band;
import org.failoverdashboard.history.api.charts.Chart.Point;
import org.failoverdashboard.history.api.incidents.IncidentReport.NodeLag;
import org.jspecify.annotations.Nullable;

/** Renders a node's lag during an incident as SVG paths, {@link #WIDTH} by {@link #HEIGHT}. */
public final class LagSvg {
  static final int WIDTH = 720;
  static final int HEIGHT = 60;

  private final NodeLag lag;

  LagSvg(NodeLag lag) {
    this.lag = lag;
  }

  public String getNode() {
    return lag.node();
  }

  public String getRegion() {
    return lag.region();
  }

  public String getViewBox() {
    return "0 0 " + WIDTH + " " + HEIGHT;
  }

  /** The greatest lag, in ms; null when it was never known. */
  public @Nullable Double getGreatest() {
    return chart().points().stream()
        .map(Point::lagMs)
        .filter(Objects::nonNull)
        .map(Band::max)
        .max(Double::compare)
        .orElse(null);
  }

  /** Whether anything was sampled. */
  public boolean isSampled() {
    return !chart().points().isEmpty();
  }

  /** The greatest lag of each step; a step in which it was not known is left out of the line. */
  public String getLine() {
    Double maxLag = getGreatest();
    double axisMax = maxLag == null || maxLag <= 0 ? 1 : maxLag;
    StringBuilder svgPath = new StringBuilder();
    Instant last = null;
    for (Point point : chart().points()) {
      Band band = point.lagMs();
      if (band == null) {
        last = null;
        continue;
      }
      boolean contiguous = last != null && !last.plus(step().multipliedBy(2)).isBefore(point.at());
      svgPath
          .append(contiguous ? 'L' : 'M')
          .append(
              formatPoint(
                  xCoordinate(point.at()), HEIGHT - 1 - band.max() / axisMax * (HEIGHT - 2)));
      last = point.at();
    }
    // For an old incident, only a single hourly rollup may remain.
    return chart().points().size() == 1 && last != null
        ? svgPath.append('h').append(WIDTH).toString()
        : svgPath.toString();
  }

  /** A bar over every step in which the node could not be used the whole time. */
  public String getOutages() {
    double stepWidth = Math.max(1, xCoordinate(chart().from().plus(step())));
    List<Point> points = chart().points();
    return points.stream()
        .filter(point -> point.availability() < 1)
        .map(point ->
            "M%sh%s v%d h-%s z"
                .formatted(
                    formatPoint(xCoordinate(point.at()), 0),
                    formatNumber(stepWidth),
                    HEIGHT,
                    formatNumber(stepWidth)))
        .collect(Collectors.joining());
  }

  private Chart chart() {
    return lag.chart();
  }

  private Duration step() {
    return Duration.ofMillis(chart().stepMs());
  }

  private double xCoordinate(Instant timestamp) {
    double totalMillis = Duration.between(chart().from(), chart().to()).toMillis();
    return Duration.between(chart().from(), timestamp).toMillis() / totalMillis * WIDTH;
  }

  private static String formatPoint(double x, double y) {
    return formatNumber(x) + " " + formatNumber(y);
  }

  private static String formatNumber(double value) {
    return String.format(Locale.ROOT, "%.1f", value);
  }
}
