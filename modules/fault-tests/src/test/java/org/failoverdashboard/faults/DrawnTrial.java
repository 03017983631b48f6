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
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.failover.api.Explanation;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OrderService;
import org.failoverdashboard.faults.DrawnServers.Template;
import org.failoverdashboard.faults.Referee.Write;
import org.failoverdashboard.lab.DataDirectories;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.fixture.Nodes;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/** Runs one randomized cluster through its faults and recovery, recording commits and events. */
final class DrawnTrial {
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
      try (ControlRoom room = new ControlRoom(directory)) {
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
      List<Told> told,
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

  private final DrawnCluster drawn;
  private final Time time;
  private final long began;
  private final List<String> story = new CopyOnWriteArrayList<>();
  private final List<Told> told = new CopyOnWriteArrayList<>();
  private final List<Shown> shown = new CopyOnWriteArrayList<>();
  private final List<Placed> placed = new ArrayList<>();
  private final Map<String, Long> startedAgain = new HashMap<>();

  DrawnTrial(DrawnCluster drawn, Time time) {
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
    try (ControlRoom room = new ControlRoom(directory);
        DrawnServers servers = DrawnServers.start(drawn, templates.servers(), directory, time)) {
      note("the servers run");
      room.declare(DrawnCluster.NAME, servers.nodes(), drawn.policy());
      try (Observer observer = new Observer(settings(room, servers), time, this::told).start();
          Referee referee =
              Referee.start(servers.nodes(), DrawnServers.WRITER, drawn.greeting(), time)) {
        Thread watch = Thread.ofVirtual().start(() -> watch(observer));
        Seen seen = run(room, servers, observer, referee);
        watch.interrupt();
        return seen;
      }
    }
  }

  private static ObserverSettings settings(ControlRoom room, DrawnServers servers) {
    return new ObserverSettings(
        "one",
        room.server().address(),
        servers.nodes().stream().collect(Collectors.toMap(LabNode::name, LabNode::address)),
        DrawnServers.PROGRAM,
        Optional.empty(),
        Optional.empty());
  }

  private Seen run(ControlRoom room, DrawnServers servers, Observer observer, Referee referee)
      throws SQLException, InterruptedException {
    await(() -> isWatched(observer) && !referee.writes().isEmpty());
    time.sleep(CALM);
    boolean ready = isReady(observer);
    long struck = time.nanoTime();
    for (DrawnFault fault : drawn.faults()) {
      time.sleep(fault.later());
      strike(fault, servers, observer.ordering());
    }
    time.sleep(CALM);
    await(() -> isOver(room, observer));
    note(awaitWrite(referee) ? "a node accepts writes" : "no node accepts writes");
    time.sleep(CALM);
    long back = time.nanoTime();
    servers.nodes().reversed().forEach(node -> bringBack(servers, node));
    note("all are back");
    time.sleep(CALM);
    boolean writtenAgain = awaitWrite(referee);
    await(() -> isOver(room, observer));
    time.sleep(CALM);
    LabNode last = servers.node(room.published(DrawnCluster.NAME));
    note("the published primary is " + last.name());
    return new Seen(
        told,
        shown,
        referee.writes(),
        last.isPrimary() ? referee.lostOn(last) : List.of(),
        last.name(),
        ready,
        placed.stream().map(order -> ordered(order, observer.ordering())).toList(),
        struck,
        startedAgain,
        back,
        writtenAgain,
        servers.nodes().stream()
            .anyMatch(node -> !node.equals(last) && servers.commitsPrepared(node)),
        last.isPrimary() ? servers.skippedRows(last) : 0);
  }

  private void strike(DrawnFault fault, DrawnServers servers, OrderService orders) {
    note(fault.inWords(drawn.names()));
    try {
      OrderService.Request order = fault.order(drawn.names()).orElse(null);
      if (order == null) {
        fault.strike(servers);
        if (fault.startsAgain()) {
          LabNode node = servers.nodes().get(fault.node());
          startedAgain.put(node.name(), time.nanoTime());
          node.server().start();
        }
        return;
      }
      Decision would = orders.wouldDecide(order, ADMIN);
      note("the dry run says: " + would.outcome() + ", " + would.reason());
      placed.add(
          new Placed(would.outcome() == Outcome.SWITCH_OVER, orders.place(order, ADMIN, null)));
    } catch (IOException | RuntimeException refused) {
      note("failed: " + refused.getMessage());
    }
  }

  private void bringBack(DrawnServers servers, LabNode node) {
    try {
      servers.bringBack(node);
    } catch (RuntimeException refused) {
      note(node.name() + " does not come back: " + refused.getMessage());
    }
  }

  private Ordered ordered(Placed order, OrderService orders) {
    Operation now = orders.operation(order.id()).orElseThrow();
    note("the switchover: " + now.state() + ", " + now.outcome());
    return new Ordered(order.promised(), now.state(), String.valueOf(now.outcome()));
  }

  /** Neither a failover nor an order is under way. */
  private boolean isOver(ControlRoom room, Observer observer) {
    return room.failovers(DrawnCluster.NAME, "RUNNING") == 0
        && placed.stream()
            .map(order -> observer.ordering().operation(order.id()).orElseThrow().state())
            .noneMatch(
                state -> state == Operation.State.WAITING || state == Operation.State.RUNNING);
  }

  private static ClusterId id() {
    return new ClusterId(Nodes.id(DrawnCluster.NAME));
  }

  private static boolean isWatched(Observer observer) {
    return observer.sees(DrawnCluster.NAME)
        && observer.view(DrawnCluster.NAME).diagnosis().kind() == Diagnosis.Kind.HEALTHY
        && observer.readying().of(id()).isPresent();
  }

  /** Whether the program says that it would replace the primary, were it lost now. */
  private boolean isReady(Observer observer) {
    Optional<Readiness> readiness = observer.readying().of(id());
    readiness.stream()
        .flatMap(known -> known.findings().stream())
        .forEach(finding ->
            note(
                "found: %s %s: %s"
                    .formatted(finding.severity(), finding.check(), finding.consequence())));
    Optional<Decision> would = observer.explanations().primaryLost(id()).map(Explanation::decision);
    would.ifPresent(
        decision -> note("failover prediction: " + decision.outcome() + ", " + decision.reason()));
    return readiness.map(Readiness::ready).orElse(false)
        && would.map(Decision::outcome).filter(Outcome.FAIL_OVER::equals).isPresent();
  }

  /** Whether somebody takes a write from now on. */
  private boolean awaitWrite(Referee referee) throws InterruptedException {
    long now = time.nanoTime();
    return await(
        () -> referee.writes().reversed().stream().anyMatch(write -> write.sentNanos() - now > 0));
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
  private void watch(Observer observer) {
    String before = "";
    try {
      while (true) {
        if (observer.sees(DrawnCluster.NAME)) {
          ClusterView view = observer.view(DrawnCluster.NAME);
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
    Told line = Told.of(event);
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
