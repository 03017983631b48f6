package org.failoverdashboard.history.internal.playback;

import static org.failoverdashboard.history.domain.events.StoredEvent.toDomainEvents;

import jakarta.inject.Inject;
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
import java.util.stream.Stream;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.charts.Chart;
import org.failoverdashboard.history.api.charts.ChartService;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.playback.ClusterPlayback;
import org.failoverdashboard.history.api.playback.PastCluster;
import org.failoverdashboard.history.api.playback.PastFleet;
import org.failoverdashboard.history.api.playback.PointInTimeService;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.incidents.IncidentEventCache;
import org.failoverdashboard.history.domain.playback.PastRegions;
import org.failoverdashboard.history.domain.playback.PointInTimeProjection;
import org.failoverdashboard.history.domain.playback.PointInTimeProjection.Existence;
import org.failoverdashboard.history.domain.playback.ViewEvents;
import org.failoverdashboard.history.internal.events.EventReader;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Reconstructs past states from stored views, events and samples. */
@SingletonBean
public final class JdbcPointInTimeService implements PointInTimeService {
  private static final int MAX_INCIDENTS = 20;
  private static final int MAX_EVENTS = 60;
  private static final int MAX_FRAMES = 2_000;
  private static final int CHART_POINTS = 1_200;

  private final EventReader events;
  private final ClusterViewReader views;
  private final PastSampleReader sampleReader;
  private final ChartService chartService;
  private final Inventory inventory;
  private final HistoryQueryLimiter queryLimiter;
  private final String localInstance;
  private final Time time;

  /**
   * @param queryLimiter limits concurrent playbacks
   * @param localInstance this instance's name
   */
  @Inject
  public JdbcPointInTimeService(
      EventReader events,
      ClusterViewReader views,
      PastSampleReader sampleReader,
      ChartService chartService,
      Inventory inventory,
      HistoryQueryLimiter queryLimiter,
      @Setting.Value(Setting.INSTANCE) String localInstance,
      Time time) {
    this.events = events;
    this.views = views;
    this.sampleReader = sampleReader;
    this.chartService = chartService;
    this.inventory = inventory;
    this.queryLimiter = queryLimiter;
    this.localInstance = localInstance;
    this.time = time;
  }

  @Override
  public PastFleet fleet(Instant instant) {
    try {
      requireWithinHistory("as_of", instant, instant);
      return new PastFleet(
          instant,
          clustersAt(null, instant),
          PastRegions.before(
              toDomainEvents(views.eventsSince(PastRegions.types(), instant)), inventory.regions()),
          incidentsAt(instant),
          toDomainEvents(events.until(instant, MAX_EVENTS)));
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  @Override
  public Optional<PastCluster> cluster(String name, Instant instant) {
    try {
      requireWithinHistory("as_of", instant, instant);
      return clustersAt(DomainEvent.viewStream(name), instant).stream().findFirst();
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  @Override
  public Optional<ClusterPlayback> playback(String name, Instant from, Instant to) {
    String streamName = DomainEvent.viewStream(name);
    return queryLimiter.with(() -> {
      Instant now = time.now();
      Instant effectiveEnd = to.isAfter(now) ? now : to;
      requireWithinHistory("from", from, effectiveEnd);
      Optional<String> instanceName = selectInstance(streamName, from, effectiveEnd);
      return instanceName.isEmpty()
          ? Optional.empty()
          : Optional.of(buildPlayback(streamName, instanceName.get(), from, effectiveEnd));
    });
  }

  /**
   * Selects this instance if it was monitoring, otherwise the instance that saw the most changes.
   * Returns empty if there are no views.
   */
  private Optional<String> selectInstance(String stream, Instant from, Instant to)
      throws SQLException {
    Map<String, Long> changeCounts = views.countChangesByInstance(stream, from, to);
    List<PastCluster> lastViews =
        toDomainEvents(views.lastViews(stream, to)).stream().map(ViewEvents::read).toList();
    Set<String> monitoringInstances =
        sampleReader.monitoringInstances(lastViews, from, to, time.now());
    Long localChangeCount = changeCounts.get(localInstance);
    if (localChangeCount != null
        && (localChangeCount > 0 || monitoringInstances.contains(localInstance))) {
      return Optional.of(localInstance);
    }
    Comparator<Map.Entry<String, Long>> instancePreference =
        Map.Entry.<String, Long>comparingByValue()
            .thenComparing(entry -> monitoringInstances.contains(entry.getKey()))
            .thenComparing(entry -> entry.getKey().equals(localInstance));
    return changeCounts.entrySet().stream().max(instancePreference).map(Map.Entry::getKey);
  }

  private ClusterPlayback buildPlayback(
      String stream, String instanceName, Instant from, Instant to) throws SQLException {
    Stream<StoredEvent> initialViews =
        views.lastViews(stream, from).stream()
            .filter(event -> event.content().actor().name().equals(instanceName));
    List<StoredEvent> viewChanges =
        views.viewsBetween(stream, instanceName, from, to, MAX_FRAMES + 1);
    List<PastCluster> frames =
        Stream.concat(initialViews, viewChanges.stream().limit(MAX_FRAMES))
            .map(event -> ViewEvents.read(event.content().toDomainEvent()))
            .toList();
    List<Chart> nodeCharts =
        frames.stream()
            .flatMap(frame -> frame.nodes().stream())
            .map(node -> NodeId.of(node.id()))
            .distinct()
            .map(node -> chartService.chart(node, instanceName, from, to, CHART_POINTS))
            .toList();
    return new ClusterPlayback(from, to, frames, viewChanges.size() <= MAX_FRAMES, nodeCharts);
  }

  private List<PastCluster> clustersAt(@Nullable String stream, Instant instant)
      throws SQLException {
    List<PastCluster> lastViews =
        toDomainEvents(views.lastViews(stream, instant)).stream().map(ViewEvents::read).toList();
    Existence existence =
        new Existence(
            lastEventTimesByName(PointInTimeProjection.CLUSTER_CREATED, instant),
            lastEventTimesByName(PointInTimeProjection.CLUSTER_DELETED, instant));
    return PointInTimeProjection.clusters(
        lastViews,
        existence,
        sampleReader.metricsAt(lastViews, instant, time.now()),
        localInstance,
        instant);
  }

  private Map<String, Instant> lastEventTimesByName(String type, Instant instant)
      throws SQLException {
    Map<String, Instant> lastEventTimes = new HashMap<>();
    for (DomainEvent event : toDomainEvents(views.lastEventsOfType(type, instant))) {
      lastEventTimes.put(Objects.toString(event.payload().get("name"), ""), event.at());
    }
    return lastEventTimes;
  }

  /** As far as each had come by then. */
  private List<Incident> incidentsAt(Instant instant) throws SQLException {
    UUID upperBoundId = EventReader.firstId(instant.plusMillis(1));
    List<DomainEvent> pastEvents =
        toDomainEvents(events.ofIncidentsBefore(upperBoundId, MAX_INCIDENTS)).stream()
            .filter(event -> !event.at().isAfter(instant))
            .toList();
    return IncidentEventCache.incidentsOf(pastEvents, MAX_INCIDENTS);
  }

  private void requireWithinHistory(String field, Instant from, Instant to) throws SQLException {
    Instant now = time.now();
    if (from.isAfter(now)) {
      throw new InvalidInputException(field, "is in the future (the current time is " + now + ")");
    }
    Instant historyStart = views.historyStart().orElse(now);
    if (to.isBefore(historyStart)) {
      throw new InvalidInputException(
          field, "is before the stored history, which begins at " + historyStart);
    }
  }
}
