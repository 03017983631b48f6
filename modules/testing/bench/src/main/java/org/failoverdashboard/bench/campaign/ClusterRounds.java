package org.failoverdashboard.bench.campaign;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.failoverdashboard.bench.campaign.Evidence.Outcome;
import org.failoverdashboard.bench.campaign.Evidence.Promotion;
import org.failoverdashboard.bench.campaign.Evidence.Write;
import org.failoverdashboard.bench.campaign.Violation.Claim;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/** Plays the rounds of one seed. The cluster and its clients stay in service between them. */
final class ClusterRounds implements AutoCloseable {
  /** With a group on two cores, the host script gets so little CPU time that it takes minutes. */
  private static final long HEALING_LIMIT_MILLIS = 360_000;

  /**
   * @param commits acknowledged to the recording clients
   */
  record Result(
      long seed,
      int round,
      long seconds,
      List<String> actions,
      List<String> edits,
      long promotions,
      long commits,
      List<Violation> violations,
      String timeline) {
    boolean healed() {
      return violations.stream().noneMatch(violation -> violation.claim() == Claim.HEALS);
    }
  }

  private final CommandContext context;
  private final Installation installation;
  private final ClusterServers servers;
  private final Workers workers;
  private final RecordingClients clients;
  private final Workload workload;
  private final Claims claims;
  private final SavedInventory saved;
  private final Map<Host, LogTail> serverLogs = new LinkedHashMap<>();
  private final Set<Host> rebuilt = new HashSet<>();
  private long checkedUntil;
  private Host primary;

  ClusterRounds(CommandContext context, Installation installation, ClusterServers servers) {
    this.context = context;
    this.installation = installation;
    this.servers = servers;
    workers = new Workers(context);
    clients = new RecordingClients(workers);
    workload = new Workload(servers, installation);
    claims = new Claims(installation, shape().cluster());
    saved = SavedInventory.read(installation, servers);
    primary = servers.nodes().getFirst();
  }

  Shape shape() {
    return servers.shape();
  }

  void start() {
    clients.start(servers, installation);
    workload.start(workers);
    claims.start(workers);
    String problem = awaitHealing(editor(EditPlan.NONE));
    if (!problem.isEmpty()) {
      throw new LauncherException("Seed " + shape().seed() + " cannot start, because " + problem);
    }
    servers.nodes().forEach(node -> serverLogs.put(node, new LogTail(node.serverLog())));
    checkedUntil = workers.now();
  }

  Result play(int round, boolean withEdits, Path logs) {
    long start = checkedUntil;
    rebuilt.clear();
    Operator operator = new Operator(installation, servers, clients, claims);
    FaultInjector injector =
        new FaultInjector(installation, servers, clients, claims, operator, primary);
    RoundPlan plan =
        shape().hasTwoSites()
            ? RoundPlan.ofTwoSites(shape().seed(), round, installation.isGroup())
            : RoundPlan.of(shape().seed(), round, installation.isGroup());
    EditInjector editor =
        editor(withEdits ? EditPlan.of(shape().seed(), round, plan) : EditPlan.NONE);
    String unhealed = editor.editBeforeFaults() ? awaitHealing(editor) : "";
    if (unhealed.isEmpty()) {
      unhealed = injectAndHeal(injector, plan, editor);
    }
    if (unhealed.isEmpty() && editor.editAfterFaults()) {
      unhealed = awaitHealing(editor);
    }

    List<String> actions = new ArrayList<>(injector.actions());
    if (unhealed.isEmpty() && shape().hasTwoSites() && primary.region() != Shape.HOME) {
      actions.add(operator.returnHome(primary));
      unhealed = awaitHealing(editor);
    }
    Timeline timeline = new Timeline();
    Outcome outcome = inspectServers(unhealed, timeline);
    checkedUntil = workers.now();
    Evidence evidence =
        new Evidence(
            shape(),
            start,
            checkedUntil,
            installation.faults().since(start, servers.nodes()),
            editor.edits(),
            clients.writesSince(start),
            clients.readsSince(start),
            claims.statusesSince(start),
            claims.incidentsSince(start),
            installation.channel().since(start, shape().cluster()),
            injector.predictions(),
            operator.requests(),
            outcome);
    List<Violation> violations = Checker.check(evidence);
    timeline.addEvidence(evidence);
    claims.eventsSince(start).forEach(timeline::addEvent);
    Path file = logs.resolve("seed-%d-round-%d.txt".formatted(shape().seed(), round));
    timeline.write(
        file,
        Stream.of(List.of(shape()), actions, editor.outcomes(), violations)
            .flatMap(List::stream)
            .map(Object::toString)
            .toList());
    return new Result(
        shape().seed(),
        round,
        (checkedUntil - start) / 1_000,
        actions,
        editor.outcomes(),
        outcome.promotions().size(),
        evidence.writes().stream().filter(Write::acknowledged).count(),
        violations,
        file.toString());
  }

  private EditInjector editor(EditPlan plan) {
    return new EditInjector(installation, servers, clients, saved, plan);
  }

  /** Edits continue during the healing, because that is when a former primary rejoins. */
  private String injectAndHeal(FaultInjector injector, RoundPlan plan, EditInjector editor) {
    AtomicReference<String> unhealed = new AtomicReference<>("");
    workload.prepareRound();
    Runnable faults =
        () -> {
          injector.run(plan);
          workload.endRound();
          editor.faultsEnded();
          unhealed.set(awaitHealing(editor));
          editor.healingEnded();
        };
    Workers.inParallel(List.of(editor.editDuringFaults(), faults), Runnable::run);
    return Objects.requireNonNull(unhealed.get());
  }

  private Outcome inspectServers(String unhealed, Timeline timeline) {
    List<String> lines = new ArrayList<>();
    List<Promotion> promotions = new ArrayList<>();
    serverLogs.forEach((node, tail) -> {
      String log = tail.read();
      timeline.addServerLog(node, log);
      log.lines().forEach(lines::add);
      Timeline.promotions(node, log).forEach(promotions::add);
    });
    List<Write> missing =
        clients.firstCommitSince(workers.now() - 10_000).isPresent()
            ? clients.newlyMissing(() -> servers.storedIds(primary.name()))
            : List.of();
    return new Outcome(
        unhealed,
        missing,
        promotions,
        lines.stream().filter(line -> line.contains("replication command: BASE_BACKUP")).count(),
        rebuilt.size());
  }

  /** Returns what is still wrong at the limit. Two checks in a row must pass. */
  private String awaitHealing(EditInjector editor) {
    long start = workers.now();
    int passed = 0;
    while (passed < 2) {
      context.pause(Duration.ofSeconds(3));
      if (!editor.undoFailure().isEmpty()) {
        return editor.undoFailure();
      }
      String problem = findProblem(Math.max(start, workers.now() - 15_000));
      if (problem.isEmpty() && editor.isEditing()) {
        problem = "an edit is not undone";
      }
      passed = problem.isEmpty() ? passed + 1 : 0;
      long lastFault =
          installation.members().stream()
              .mapToLong(installation.faults()::lastEnd)
              .reduce(start, Math::max);
      if (passed == 0 && workers.now() - lastFault > HEALING_LIMIT_MILLIS) {
        return problem;
      }
    }
    return "";
  }

  private String findProblem(long since) {
    Write recent = clients.firstCommitSince(workers.now() - 2_500).orElse(null);
    if (recent == null) {
      servers.nodes().forEach(this::rebuildIfAdvised);
      return "clients cannot commit; " + claims.problem();
    }
    primary = servers.node(recent.node());
    List<String> behind =
        servers.notFollowing(
            clients
                .firstCommitSince(since)
                .filter(it -> it.node().equals(recent.node()))
                .orElse(recent));
    if (!behind.isEmpty()) {
      behind.stream().map(servers::node).forEach(this::rebuildIfAdvised);
      return behind + " receive no new rows; " + claims.problem();
    }
    return installation.isIntact()
        ? claims.problem()
        : "an instance is not ready, or the group is not protected";
  }

  private void rebuildIfAdvised(Host node) {
    if (!rebuilt.contains(node)
        && claims.advisesRebuild(node)
        && installation
                .post(
                    claims.path("nodes/" + node.name() + "/rebuild"),
                    "{\"reason\": \"advised by an alert\"}")
                .status()
            < 300) {
      rebuilt.add(node);
    }
  }

  @Override
  public void close() {
    workers.close();
  }
}
