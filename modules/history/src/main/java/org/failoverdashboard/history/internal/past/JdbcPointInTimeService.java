package org.failoverdashboard.history.internal.past;

import java.sql.SQLException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.charts.Chart;
import org.failoverdashboard.history.api.charts.ChartService;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.past.ClusterPlayback;
import org.failoverdashboard.history.api.past.PastCluster;
import org.failoverdashboard.history.api.past.PastFleet;
import org.failoverdashboard.history.api.past.PointInTimeService;
import org.failoverdashboard.history.api.past.TimeOutOfRangeException;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.incidents.IncidentEventCache;
import org.failoverdashboard.history.domain.past.PastRegions;
import org.failoverdashboard.history.domain.past.PointInTimeProjection;
import org.failoverdashboard.history.domain.past.PointInTimeProjection.Existence;
import org.failoverdashboard.history.domain.past.ViewEvents;
import org.failoverdashboard.history.internal.events.EventReader;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;

/** Reconstructs past states from stored views, events and samples. */
public final class JdbcPointInTimeService implements PointInTimeService {
  private static final int INCIDENTS = 20;
  private static final int EVENTS = 60;
  private static final int FRAMES = 2_000;
  private static final int POINTS = 1_200;

  private final EventReader events;
  private final ClusterViewReader views;
  private final PastSampleReader numbers;
  private final ChartService chartService;
  private final Supplier<List<Region>> regions;
  private final HistoryQueryLimiter permits;
  private final String here;
  private final Time time;

  /**
   * @param regions the current regions
   * @param permits limits concurrent playbacks
   * @param here this instance's name
   */
  public JdbcPointInTimeService(
      EventReader events,
      ClusterViewReader views,
      PastSampleReader numbers,
      ChartService chartService,
      Supplier<List<Region>> regions,
      HistoryQueryLimiter permits,
      String here,
      Time time) {
    this.events = events;
    this.views = views;
    this.numbers = numbers;
    this.chartService = chartService;
    this.regions = regions;
    this.permits = permits;
    this.here = here;
    this.time = time;
  }

  @Override
  public PastFleet fleet(Instant at) {
    try {
      requireKnown(at, at);
      return new PastFleet(
          at,
          clusters(null, at),
          PastRegions.before(domain(views.since(PastRegions.types(), at)), regions.get()),
          incidents(at),
          domain(events.until(at, EVENTS)));
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  @Override
  public Optional<PastCluster> cluster(String name, Instant at) {
    try {
      requireKnown(at, at);
      return clusters(DomainEvent.viewStream(name), at).stream().findFirst();
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  @Override
  public Optional<ClusterPlayback> playback(String name, Instant from, Instant to) {
    return permits.with(() -> played(DomainEvent.viewStream(name), from, to));
  }

  private Optional<ClusterPlayback> played(String stream, Instant from, Instant to) {
    try {
      Instant now = time.now();
      Instant end = to.isAfter(now) ? now : to;
      requireKnown(from, end);
      Optional<String> observer = observer(stream, from, end);
      return observer.isEmpty()
          ? Optional.empty()
          : Optional.of(playback(stream, observer.get(), from, end));
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  /**
   * Selects this instance if it was monitoring, otherwise the instance that saw the most changes.
   * Returns empty if there are no views.
   */
  private Optional<String> observer(String stream, Instant from, Instant to) throws SQLException {
    Map<String, Long> changes = views.changes(stream, from, to);
    List<PastCluster> seen = domain(views.last(stream, to)).stream().map(ViewEvents::read).toList();
    Set<String> watching = numbers.watching(seen, from, to, time.now());
    Long ours = changes.get(here);
    if (ours != null && (ours > 0 || watching.contains(here))) {
      return Optional.of(here);
    }
    Comparator<Map.Entry<String, Long>> better =
        Map.Entry.<String, Long>comparingByValue()
            .thenComparing(one -> watching.contains(one.getKey()))
            .thenComparing(one -> one.getKey().equals(here));
    return changes.entrySet().stream().max(better).map(Map.Entry::getKey);
  }

  private ClusterPlayback playback(String stream, String observer, Instant from, Instant to)
      throws SQLException {
    Stream<StoredEvent> before =
        views.last(stream, from).stream()
            .filter(event -> event.content().actor().name().equals(observer));
    List<StoredEvent> meanwhile = views.between(stream, observer, from, to, FRAMES + 1);
    List<PastCluster> frames =
        Stream.concat(before, meanwhile.stream().limit(FRAMES))
            .map(event -> ViewEvents.read(event.content().toDomainEvent()))
            .toList();
    List<Chart> all =
        frames.stream()
            .flatMap(frame -> frame.nodes().stream())
            .map(node -> NodeId.of(node.id()))
            .distinct()
            .map(node -> chartService.chart(node, observer, from, to, POINTS))
            .toList();
    return new ClusterPlayback(from, to, frames, meanwhile.size() <= FRAMES, all);
  }

  private List<PastCluster> clusters(@Nullable String stream, Instant at) throws SQLException {
    List<PastCluster> seen = domain(views.last(stream, at)).stream().map(ViewEvents::read).toList();
    Existence existence =
        new Existence(
            lastByName(PointInTimeProjection.creation(), at),
            lastByName(PointInTimeProjection.deletion(), at));
    return PointInTimeProjection.clusters(
        seen, existence, numbers.at(seen, at, time.now()), here, at);
  }

  private Map<String, Instant> lastByName(String type, Instant at) throws SQLException {
    Map<String, Instant> last = new HashMap<>();
    for (DomainEvent event : domain(views.lastOf(type, at))) {
      last.put(Objects.toString(event.payload().get("name"), ""), event.at());
    }
    return last;
  }

  /** As far as each had come by then. */
  private List<Incident> incidents(Instant at) throws SQLException {
    UUID begun = EventReader.firstId(at.plusMillis(1));
    IncidentEventCache trails = new IncidentEventCache(INCIDENTS);
    domain(events.ofIncidentsBefore(begun, INCIDENTS)).stream()
        .filter(event -> !event.at().isAfter(at))
        .forEach(trails::add);
    return trails.newestFirst();
  }

  private void requireKnown(Instant from, Instant to) throws SQLException {
    Instant now = time.now();
    if (from.isAfter(now)) {
      throw new TimeOutOfRangeException("is in the future (the current time is " + now + ")");
    }
    Instant begin = views.begin().orElse(now);
    if (to.isBefore(begin)) {
      throw new TimeOutOfRangeException("is before the stored history, which begins at " + begin);
    }
  }

  private static List<DomainEvent> domain(List<StoredEvent> events) {
    return events.stream().map(event -> event.content().toDomainEvent()).toList();
  }
}
