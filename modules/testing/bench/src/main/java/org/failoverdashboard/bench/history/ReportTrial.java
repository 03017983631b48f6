package org.failoverdashboard.bench.history;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.history.api.charts.SampleResolution;
import org.failoverdashboard.history.api.incidents.IncidentReportService;
import org.failoverdashboard.history.standalone.StandaloneHistory;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Reports of incidents in a large store: each of some forty events, among a hundred others of its
 * cluster, with two minutes of samples of three nodes around it.
 */
final class ReportTrial {
  private static final int INCIDENT_COUNT = 100;

  private static final int EVENTS_PER_INCIDENT = 40;
  private static final int UNRELATED_EVENTS = 100;
  private static final int NODE_COUNT = 3;
  private static final Duration INCIDENT_DURATION = Duration.ofSeconds(60);
  private static final Duration SAMPLE_MARGIN = Duration.ofSeconds(30);
  private static final Duration INCIDENT_INTERVAL = Duration.ofMinutes(10);
  private static final List<String> PHASES =
      List.of("suspected", "confirmed", "fenced", "promoted", "writable", "streaming_again");

  private final StandaloneHistory history;
  private final IncidentReportService reports;
  private final SplittableRandom random = new SplittableRandom(7);
  private final IdGenerator idGenerator;
  private final Cluster cluster;
  private final Instant startTime;
  private final List<UUID> incidentIds = new ArrayList<>();

  ReportTrial(DataSource controlDatabase, CommandContext commandContext) {
    this.history = new StandaloneHistory(controlDatabase, "bench", commandContext.time());
    this.idGenerator = new UuidV7(commandContext.time(), random.split());
    this.cluster = createCluster();
    this.reports = history.reports(new OneCluster(cluster));
    this.startTime =
        commandContext.time().now().minus(Duration.ofDays(1)).truncatedTo(ChronoUnit.HOURS);
  }

  /** Makes them, among what is there. */
  void fill() throws SQLException {
    Instant endTime = startTime.plus(INCIDENT_INTERVAL.multipliedBy(INCIDENT_COUNT));
    history.createPartitions(SampleResolution.RAW, startTime.minus(Duration.ofDays(1)), endTime);
    for (int i = 0; i < INCIDENT_COUNT; i++) {
      UUID incidentId = idGenerator.next();
      Instant startedAt = startTime.plus(INCIDENT_INTERVAL.multipliedBy(i));
      history.append(createEvents(incidentId, startedAt));
      history.write(createSamples(startedAt));
      incidentIds.add(incidentId);
    }
  }

  void readRandomReport() {
    if (reports
        .report(incidentIds.get(random.nextInt(INCIDENT_COUNT)))
        .filter(report -> report.lag().size() == NODE_COUNT)
        .filter(report -> report.timeline().size() >= EVENTS_PER_INCIDENT)
        .isEmpty()) {
      throw new LauncherException("A report is incomplete.");
    }
  }

  private List<DomainEvent> createEvents(UUID incidentId, Instant startedAt) {
    List<DomainEvent> events = new ArrayList<>();
    for (int i = 0; i < EVENTS_PER_INCIDENT + UNRELATED_EVENTS; i++) {
      Instant occurredAt =
          startedAt.plus(
              INCIDENT_DURATION.multipliedBy(i).dividedBy(EVENTS_PER_INCIDENT + UNRELATED_EVENTS));
      boolean inIncident =
          i % (UNRELATED_EVENTS / EVENTS_PER_INCIDENT + 1) == 0
              && i / (UNRELATED_EVENTS / EVENTS_PER_INCIDENT + 1) < EVENTS_PER_INCIDENT;
      int number = i / (UNRELATED_EVENTS / EVENTS_PER_INCIDENT + 1);
      String eventType =
          inIncident
              ? number < PHASES.size() ? "incident." + PHASES.get(number) : "failover.step_intended"
              : "node.state_changed";
      events.add(createEvent(eventType, occurredAt, inIncident ? incidentId : null));
    }
    return events;
  }

  private DomainEvent createEvent(String type, Instant occurredAt, @Nullable UUID incidentId) {
    return new DomainEvent(
        idGenerator.next(),
        DomainEvent.clusterStream(cluster.name()),
        type,
        occurredAt,
        Actor.instance("bench"),
        incidentId,
        "The primary does not answer, and no standby hears it",
        Map.of(
            "primary", "bench-0",
            "node", "bench-1",
            "step", "PROMOTE",
            "votes", List.of(Map.of("observer", "bench", "diagnosis", "PRIMARY_DEAD"))));
  }

  /** Every second of it and around it. */
  private List<NodeSample> createSamples(Instant startedAt) {
    List<NodeSample> samples = new ArrayList<>();
    for (long second = -SAMPLE_MARGIN.toSeconds();
        second < INCIDENT_DURATION.plus(SAMPLE_MARGIN).toSeconds();
        second++) {
      for (Node node : cluster.nodes()) {
        long lag = random.nextLong(100_000);
        samples.add(
            new NodeSample(node.id(), startedAt.plusSeconds(second), true, lag, 2.0, 20.0, 1e6));
      }
    }
    return samples;
  }

  private static Cluster createCluster() {
    List<Node> nodes = new ArrayList<>();
    for (int i = 0; i < NODE_COUNT; i++) {
      HostPort address = new HostPort("192.0.2." + (i + 1), 5432);
      NodeId id = new NodeId(new UUID(0x0190_0000_0000_7000L, 0x8000_0000_0000_0000L + i));
      nodes.add(
          new Node(id, "bench-" + i, "bench", address, address, Promotion.ALLOWED, 100, false));
    }
    ClusterId id = new ClusterId(new UUID(0x0190_0000_0000_7000L, 0x8000_0000_0001_0000L));
    return new Cluster(id, "reported", Policy.DEFAULT, nodes, 1, nodes.getFirst().id(), false, 1);
  }

  /** An inventory of one unmonitored cluster. A report uses it only to list the nodes. */
  private record OneCluster(Cluster cluster) implements Inventory {
    @Override
    public List<Region> regions() {
      return List.of();
    }

    @Override
    public List<Cluster> clusters() {
      return List.of(cluster);
    }

    @Override
    public Optional<Cluster> cluster(ClusterId id) {
      return Optional.of(cluster).filter(candidate -> candidate.id().equals(id));
    }

    @Override
    public Optional<Cluster> cluster(String name) {
      return Optional.of(cluster).filter(candidate -> candidate.name().equals(name));
    }

    @Override
    public Credentials credentials(NodeId node) {
      throw new UnsupportedOperationException("The benchmark has no node credentials");
    }

    @Override
    public void refresh() {}

    @Override
    public void published(ClusterId id, long term, NodeId primary) {}
  }
}
