package org.failoverdashboard.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.failover.api.FailoverPrediction;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.faults.RandomClusterServers.Template;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.lab.DataDirectories;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.writers.SplitBrainDetector;
import org.failoverdashboard.lab.writers.SplitBrainDetector.Write;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/** Runs one randomized cluster through its faults and recovery, recording commits and events. */
final class RandomTrial {
  /** For what comes by itself, on a machine whose few cores carry several such clusters. */
  private static final Duration TIMEOUT = Duration.ofSeconds(25);

  /** So long clients write before and after something happens. */
  private static final Duration SETTLE_TIME = Duration.ofMillis(1_500);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Actor ADMIN = Actor.user("admin");

  /**
   * What every trial of a run copies.
   *
   * @param control holds a migrated control database
   */
  record Templates(Template servers, Path control) {
    static Templates create(int version, @Nullable Path postgresHome, Path directory, Time time)
        throws SQLException, IOException {
      try (LabControlDatabase controlDatabase = new LabControlDatabase(directory)) {
        controlDatabase.server().stop(StopMode.FAST);
      }
      return new Templates(
          Template.create(version, postgresHome, directory.resolve("server"), time),
          directory.resolve("control"));
    }
  }

  /** What the program showed at some moment. */
  record Shown(long nanos, ClusterView view) {}

  /**
   * A request and its result.
   *
   * @param promised whether the preceding dry run predicted success
   */
  record Requested(boolean promised, Operation.State state, String outcome) {}

  /**
   * The observations to verify.
   *
   * @param missing the acknowledged rows that the final primary lacks
   * @param last the name of the final published primary
   * @param ready whether the cluster was ready for failover before the faults
   * @param struck when the first fault was injected
   * @param startedAgain when each immediately restarted node started again
   * @param back when all faults were cleared
   * @param writtenAgain whether a node accepted writes at the end
   * @param prepared whether a node other than the final primary ended a prepared transaction
   * @param skipped rows of another cluster that the final primary will never receive
   */
  record Seen(
      List<EmittedEvent> reported,
      List<Shown> shown,
      List<Write> writes,
      List<Long> missing,
      String last,
      boolean ready,
      List<Requested> orders,
      long struck,
      Map<String, Long> startedAgain,
      long back,
      boolean writtenAgain,
      boolean prepared,
      long skipped) {}

  private record Placed(boolean promised, UUID id) {}

  private final RandomCluster clusterSpec;
  private final Time time;
  private final long startNanos;
  private final List<String> logLines = new CopyOnWriteArrayList<>();
  private final List<EmittedEvent> events = new CopyOnWriteArrayList<>();
  private final List<Shown> shown = new CopyOnWriteArrayList<>();
  private final List<Placed> placed = new ArrayList<>();
  private final Map<String, Long> restartNanosByNode = new HashMap<>();

  RandomTrial(RandomCluster clusterSpec, Time time) {
    this.clusterSpec = clusterSpec;
    this.time = time;
    this.startNanos = time.nanoTime();
  }

  /** What happened and what the program said, a line each. */
  List<String> logLines() {
    return logLines;
  }

  Seen run(Templates templates, Path directory)
      throws SQLException, IOException, InterruptedException {
    DataDirectories.copyStopped(templates.control(), directory.resolve("control"));
    try (LabControlDatabase controlDatabase = new LabControlDatabase(directory);
        RandomClusterServers servers =
            RandomClusterServers.start(clusterSpec, templates.servers(), directory, time)) {
      log("the servers run");
      controlDatabase.declareCluster(RandomCluster.NAME, servers.nodes(), clusterSpec.policy());
      try (LabInstance labInstance =
              new LabInstance(settings(controlDatabase, servers), time, this::recordEvent).start();
          SplitBrainDetector splitBrainDetector =
              SplitBrainDetector.start(
                  servers.nodes(),
                  RandomClusterServers.WRITER_USER,
                  clusterSpec.greeting(),
                  time)) {
        Thread monitorThread = Thread.ofVirtual().start(() -> recordViews(labInstance));
        Seen seen = run(controlDatabase, servers, labInstance, splitBrainDetector);
        monitorThread.interrupt();
        return seen;
      }
    }
  }

  private static LabInstanceSettings settings(
      LabControlDatabase controlDatabase, RandomClusterServers servers) {
    return new LabInstanceSettings(
        "one",
        controlDatabase.server().address(),
        servers.nodes().stream().collect(Collectors.toMap(LabNode::name, LabNode::address)),
        RandomClusterServers.DASHBOARD_USER,
        Optional.empty(),
        Optional.empty());
  }

  private Seen run(
      LabControlDatabase controlDatabase,
      RandomClusterServers servers,
      LabInstance labInstance,
      SplitBrainDetector splitBrainDetector)
      throws SQLException, InterruptedException {
    await(() -> isMonitored(labInstance) && !splitBrainDetector.writes().isEmpty());
    time.sleep(SETTLE_TIME);
    boolean ready = isReady(labInstance);
    long faultNanos = time.nanoTime();
    for (RandomFault fault : clusterSpec.faults()) {
      time.sleep(fault.later());
      injectFault(fault, servers, labInstance.operationService());
    }
    time.sleep(SETTLE_TIME);
    await(() -> isIdle(controlDatabase, labInstance));
    log(awaitWrite(splitBrainDetector) ? "a node accepts writes" : "no node accepts writes");
    time.sleep(SETTLE_TIME);
    long recoveryNanos = time.nanoTime();
    servers.nodes().reversed().forEach(node -> recoverNode(servers, node));
    log("all are back");
    time.sleep(SETTLE_TIME);
    boolean writesResumed = awaitWrite(splitBrainDetector);
    await(() -> isIdle(controlDatabase, labInstance));
    time.sleep(SETTLE_TIME);
    LabNode last = servers.node(controlDatabase.publishedPrimary(RandomCluster.NAME));
    log("the published primary is " + last.name());
    return new Seen(
        events,
        shown,
        splitBrainDetector.writes(),
        last.isPrimary() ? splitBrainDetector.lostWritesOn(last) : List.of(),
        last.name(),
        ready,
        placed.stream()
            .map(submission -> operationResult(submission, labInstance.operationService()))
            .toList(),
        faultNanos,
        restartNanosByNode,
        recoveryNanos,
        writesResumed,
        servers.nodes().stream()
            .anyMatch(node -> !node.equals(last) && servers.tryCommitPrepared(node)),
        last.isPrimary() ? servers.countSkippedRows(last) : 0);
  }

  private void injectFault(
      RandomFault fault, RandomClusterServers servers, OperationService operations) {
    log(fault.describe(clusterSpec.names()));
    try {
      OperationService.Request request = fault.operationRequest(clusterSpec.names()).orElse(null);
      if (request == null) {
        fault.inject(servers);
        if (fault.restartsServer()) {
          LabNode node = servers.nodes().get(fault.node());
          restartNanosByNode.put(node.name(), time.nanoTime());
          node.server().start();
        }
        return;
      }
      Decision dryRun = operations.dryRun(request, ADMIN);
      log("the dry run says: " + dryRun.outcome() + ", " + dryRun.reason());
      placed.add(
          new Placed(
              dryRun.outcome() == DecisionOutcome.SWITCH_OVER,
              operations.submit(request, ADMIN, null)));
    } catch (IOException | RuntimeException failure) {
      log("failed: " + failure.getMessage());
    }
  }

  private void recoverNode(RandomClusterServers servers, LabNode node) {
    try {
      servers.recover(node);
    } catch (RuntimeException failure) {
      log(node.name() + " does not come back: " + failure.getMessage());
    }
  }

  private Requested operationResult(Placed submission, OperationService operations) {
    Operation now = operations.operation(submission.id()).orElseThrow();
    log("the switchover: " + now.state() + ", " + now.outcome());
    return new Requested(submission.promised(), now.state(), String.valueOf(now.outcome()));
  }

  /** Whether no failover is running and no operation is pending. */
  private boolean isIdle(LabControlDatabase controlDatabase, LabInstance labInstance) {
    return controlDatabase.countFailovers(RandomCluster.NAME, "RUNNING") == 0
        && placed.stream()
            .map(submission ->
                labInstance.operationService().operation(submission.id()).orElseThrow().state())
            .noneMatch(
                state -> state == Operation.State.WAITING || state == Operation.State.RUNNING);
  }

  private static ClusterId clusterId() {
    return new ClusterId(NodeFixtures.id(RandomCluster.NAME));
  }

  private static boolean isMonitored(LabInstance labInstance) {
    return labInstance.seesCluster(RandomCluster.NAME)
        && labInstance.view(RandomCluster.NAME).diagnosis().kind() == Diagnosis.Kind.HEALTHY
        && labInstance.readinessService().latest(clusterId()).isPresent();
  }

  /** Whether the program says that it would replace the primary, were it lost now. */
  private boolean isReady(LabInstance labInstance) {
    Optional<Readiness> readiness = labInstance.readinessService().latest(clusterId());
    readiness.stream()
        .flatMap(report -> report.findings().stream())
        .forEach(finding ->
            log(
                "found: %s %s: %s"
                    .formatted(finding.severity(), finding.check(), finding.consequence())));
    Optional<Decision> prediction =
        labInstance.predictionService().primaryLost(clusterId()).map(FailoverPrediction::decision);
    prediction.ifPresent(
        decision -> log("failover prediction: " + decision.outcome() + ", " + decision.reason()));
    return readiness.map(Readiness::ready).orElse(false)
        && prediction.map(Decision::outcome).filter(DecisionOutcome.FAIL_OVER::equals).isPresent();
  }

  /** Waits for a new acknowledged write and returns whether one occurred. */
  private boolean awaitWrite(SplitBrainDetector splitBrainDetector) throws InterruptedException {
    long now = time.nanoTime();
    return await(() ->
        splitBrainDetector.writes().reversed().stream()
            .anyMatch(write -> write.sentNanos() - now > 0));
  }

  private boolean await(BooleanSupplier condition) throws InterruptedException {
    long limit = time.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (time.nanoTime() - limit > 0) {
        return false;
      }
      time.sleep(POLL_INTERVAL);
    }
    return true;
  }

  /** Remembers what the program shows. */
  private void recordViews(LabInstance labInstance) {
    String before = "";
    try {
      while (true) {
        if (labInstance.seesCluster(RandomCluster.NAME)) {
          ClusterView view = labInstance.view(RandomCluster.NAME);
          shown.add(new Shown(time.nanoTime(), view));
          String description = describe(view);
          if (!description.equals(before)) {
            log("shown: " + description);
            before = description;
          }
        }
        time.sleep(POLL_INTERVAL);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static String describe(ClusterView view) {
    List<String> nodeStates = new ArrayList<>();
    view.nodes().forEach(node -> nodeStates.add(node.name() + " " + node.state()));
    return view.diagnosis().kind() + " (" + view.diagnosis().evidence() + ") " + nodeStates;
  }

  private void recordEvent(DomainEvent event) {
    EmittedEvent line = EmittedEvent.from(event);
    events.add(line);
    if (line.type().equals("cluster.considered")) {
      return; // each second, as long as something is wrong
    }
    log("event: " + line.type() + " by " + line.actor() + ": " + line.reason());
  }

  private void log(String message) {
    logLines.add("%6.2f s  %s".formatted((time.nanoTime() - startNanos) / 1e9, message));
  }
}
