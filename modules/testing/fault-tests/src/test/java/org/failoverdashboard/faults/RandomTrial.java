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
import org.failoverdashboard.faults.SplitBrainDetector.Write;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.lab.DataDirectories;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/** Runs one randomized cluster through its faults and recovery, recording commits and events. */
final class RandomTrial {
  /** For what comes by itself, on a machine whose few cores carry several such clusters. */
  private static final Duration LIMIT = Duration.ofSeconds(25);

  /** So long clients write before and after something happens. */
  private static final Duration CALM = Duration.ofMillis(1_500);

  private static final Duration POLL = Duration.ofMillis(50);
  private static final Actor ADMIN = Actor.person("admin");

  /**
   * What every trial of a run copies.
   *
   * @param control holds a migrated control database
   */
  record Templates(Template servers, Path control) {
    static Templates make(int version, @Nullable Path installed, Path directory, Time time)
        throws SQLException, IOException {
      try (LabControlDatabase room = new LabControlDatabase(directory)) {
        room.server().stop(StopMode.FAST);
      }
      return new Templates(
          Template.make(version, installed, directory.resolve("server"), time),
          directory.resolve("control"));
    }
  }

  /** What the program showed at some moment. */
  record Shown(long nanos, ClusterView view) {}

  /**
   * An order and what came of it.
   *
   * @param promised whether the dry run before said that it would be done
   */
  record Ordered(boolean promised, Operation.State state, String outcome) {}

  /**
   * What is judged.
   *
   * @param missing rows that were acknowledged and are not on the last primary
   * @param last the name of the published primary after everything
   * @param ready the program said before that it would replace the primary
   * @param struck when the first thing happened
   * @param startedAgain when those did that started again at once
   * @param back when everything came back
   * @param writtenAgain whether somebody took writes at the end
   * @param prepared whether a node other than the last primary ended a prepared transaction
   * @param skipped rows of another cluster that the last primary will never get
   */
  record Seen(
      List<EmittedEvent> told,
      List<Shown> shown,
      List<Write> writes,
      List<Long> missing,
      String last,
      boolean ready,
      List<Ordered> orders,
      long struck,
      Map<String, Long> startedAgain,
      long back,
      boolean writtenAgain,
      boolean prepared,
      long skipped) {}

  private record Placed(boolean promised, UUID id) {}

  private final RandomCluster drawn;
  private final Time time;
  private final long began;
  private final List<String> story = new CopyOnWriteArrayList<>();
  private final List<EmittedEvent> told = new CopyOnWriteArrayList<>();
  private final List<Shown> shown = new CopyOnWriteArrayList<>();
  private final List<Placed> placed = new ArrayList<>();
  private final Map<String, Long> startedAgain = new HashMap<>();

  RandomTrial(RandomCluster drawn, Time time) {
    this.drawn = drawn;
    this.time = time;
    this.began = time.nanoTime();
  }

  /** What happened and what the program said, a line each. */
  List<String> story() {
    return story;
  }

  Seen run(Templates templates, Path directory)
      throws SQLException, IOException, InterruptedException {
    DataDirectories.copyStopped(templates.control(), directory.resolve("control"));
    try (LabControlDatabase room = new LabControlDatabase(directory);
        RandomClusterServers servers =
            RandomClusterServers.start(drawn, templates.servers(), directory, time)) {
      note("the servers run");
      room.declare(RandomCluster.NAME, servers.nodes(), drawn.policy());
      try (LabInstance labInstance =
              new LabInstance(settings(room, servers), time, this::told).start();
          SplitBrainDetector splitBrainDetector =
              SplitBrainDetector.start(
                  servers.nodes(), RandomClusterServers.WRITER, drawn.greeting(), time)) {
        Thread watch = Thread.ofVirtual().start(() -> watch(labInstance));
        Seen seen = run(room, servers, labInstance, splitBrainDetector);
        watch.interrupt();
        return seen;
      }
    }
  }

  private static LabInstanceSettings settings(
      LabControlDatabase room, RandomClusterServers servers) {
    return new LabInstanceSettings(
        "one",
        room.server().address(),
        servers.nodes().stream().collect(Collectors.toMap(LabNode::name, LabNode::address)),
        RandomClusterServers.PROGRAM,
        Optional.empty(),
        Optional.empty());
  }

  private Seen run(
      LabControlDatabase room,
      RandomClusterServers servers,
      LabInstance labInstance,
      SplitBrainDetector splitBrainDetector)
      throws SQLException, InterruptedException {
    await(() -> isWatched(labInstance) && !splitBrainDetector.writes().isEmpty());
    time.sleep(CALM);
    boolean ready = isReady(labInstance);
    long struck = time.nanoTime();
    for (RandomFault fault : drawn.faults()) {
      time.sleep(fault.later());
      strike(fault, servers, labInstance.ordering());
    }
    time.sleep(CALM);
    await(() -> isOver(room, labInstance));
    note(awaitWrite(splitBrainDetector) ? "a node accepts writes" : "no node accepts writes");
    time.sleep(CALM);
    long back = time.nanoTime();
    servers.nodes().reversed().forEach(node -> bringBack(servers, node));
    note("all are back");
    time.sleep(CALM);
    boolean writtenAgain = awaitWrite(splitBrainDetector);
    await(() -> isOver(room, labInstance));
    time.sleep(CALM);
    LabNode last = servers.node(room.published(RandomCluster.NAME));
    note("the published primary is " + last.name());
    return new Seen(
        told,
        shown,
        splitBrainDetector.writes(),
        last.isPrimary() ? splitBrainDetector.lostOn(last) : List.of(),
        last.name(),
        ready,
        placed.stream().map(order -> ordered(order, labInstance.ordering())).toList(),
        struck,
        startedAgain,
        back,
        writtenAgain,
        servers.nodes().stream()
            .anyMatch(node -> !node.equals(last) && servers.commitsPrepared(node)),
        last.isPrimary() ? servers.skippedRows(last) : 0);
  }

  private void strike(RandomFault fault, RandomClusterServers servers, OperationService orders) {
    note(fault.inWords(drawn.names()));
    try {
      OperationService.Request order = fault.order(drawn.names()).orElse(null);
      if (order == null) {
        fault.strike(servers);
        if (fault.startsAgain()) {
          LabNode node = servers.nodes().get(fault.node());
          startedAgain.put(node.name(), time.nanoTime());
          node.server().start();
        }
        return;
      }
      Decision would = orders.dryRun(order, ADMIN);
      note("the dry run says: " + would.outcome() + ", " + would.reason());
      placed.add(
          new Placed(
              would.outcome() == DecisionOutcome.SWITCH_OVER, orders.submit(order, ADMIN, null)));
    } catch (IOException | RuntimeException refused) {
      note("failed: " + refused.getMessage());
    }
  }

  private void bringBack(RandomClusterServers servers, LabNode node) {
    try {
      servers.bringBack(node);
    } catch (RuntimeException refused) {
      note(node.name() + " does not come back: " + refused.getMessage());
    }
  }

  private Ordered ordered(Placed order, OperationService orders) {
    Operation now = orders.operation(order.id()).orElseThrow();
    note("the switchover: " + now.state() + ", " + now.outcome());
    return new Ordered(order.promised(), now.state(), String.valueOf(now.outcome()));
  }

  /** Neither a failover nor an order is under way. */
  private boolean isOver(LabControlDatabase room, LabInstance labInstance) {
    return room.failovers(RandomCluster.NAME, "RUNNING") == 0
        && placed.stream()
            .map(order -> labInstance.ordering().operation(order.id()).orElseThrow().state())
            .noneMatch(
                state -> state == Operation.State.WAITING || state == Operation.State.RUNNING);
  }

  private static ClusterId id() {
    return new ClusterId(NodeFixtures.id(RandomCluster.NAME));
  }

  private static boolean isWatched(LabInstance labInstance) {
    return labInstance.sees(RandomCluster.NAME)
        && labInstance.view(RandomCluster.NAME).diagnosis().kind() == Diagnosis.Kind.HEALTHY
        && labInstance.readying().latest(id()).isPresent();
  }

  /** Whether the program says that it would replace the primary, were it lost now. */
  private boolean isReady(LabInstance labInstance) {
    Optional<Readiness> readiness = labInstance.readying().latest(id());
    readiness.stream()
        .flatMap(known -> known.findings().stream())
        .forEach(finding ->
            note(
                "found: %s %s: %s"
                    .formatted(finding.severity(), finding.check(), finding.consequence())));
    Optional<Decision> would =
        labInstance.explanations().primaryLost(id()).map(FailoverPrediction::decision);
    would.ifPresent(
        decision -> note("failover prediction: " + decision.outcome() + ", " + decision.reason()));
    return readiness.map(Readiness::ready).orElse(false)
        && would.map(Decision::outcome).filter(DecisionOutcome.FAIL_OVER::equals).isPresent();
  }

  /** Whether somebody takes a write from now on. */
  private boolean awaitWrite(SplitBrainDetector splitBrainDetector) throws InterruptedException {
    long now = time.nanoTime();
    return await(() ->
        splitBrainDetector.writes().reversed().stream()
            .anyMatch(write -> write.sentNanos() - now > 0));
  }

  private boolean await(BooleanSupplier condition) throws InterruptedException {
    long limit = time.nanoTime() + LIMIT.toNanos();
    while (!condition.getAsBoolean()) {
      if (time.nanoTime() - limit > 0) {
        return false;
      }
      time.sleep(POLL);
    }
    return true;
  }

  /** Remembers what the program shows. */
  private void watch(LabInstance labInstance) {
    String before = "";
    try {
      while (true) {
        if (labInstance.sees(RandomCluster.NAME)) {
          ClusterView view = labInstance.view(RandomCluster.NAME);
          shown.add(new Shown(time.nanoTime(), view));
          String words = words(view);
          if (!words.equals(before)) {
            note("shown: " + words);
            before = words;
          }
        }
        time.sleep(POLL);
      }
    } catch (InterruptedException over) {
      Thread.currentThread().interrupt();
    }
  }

  private static String words(ClusterView view) {
    List<String> nodes = new ArrayList<>();
    view.nodes().forEach(node -> nodes.add(node.name() + " " + node.state()));
    return view.diagnosis().kind() + " (" + view.diagnosis().evidence() + ") " + nodes;
  }

  private void told(DomainEvent event) {
    EmittedEvent line = EmittedEvent.of(event);
    told.add(line);
    if (line.type().equals("cluster.considered")) {
      return; // each second, as long as something is wrong
    }
    note("event: " + line.type() + " by " + line.actor() + ": " + line.reason());
  }

  private void note(String what) {
    story.add("%6.2f s  %s".formatted((time.nanoTime() - began) / 1e9, what));
  }
}
