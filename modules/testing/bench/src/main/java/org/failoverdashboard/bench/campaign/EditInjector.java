package org.failoverdashboard.bench.campaign;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.bench.campaign.EditKind.Effect;
import org.failoverdashboard.bench.campaign.EditPlan.Moment;
import org.failoverdashboard.bench.campaign.EditPlan.PlannedEdit;
import org.failoverdashboard.bench.campaign.Evidence.Edit;
import org.failoverdashboard.bench.campaign.Evidence.Fault;
import org.failoverdashboard.bench.campaign.Evidence.Route;
import org.failoverdashboard.bench.campaign.Evidence.Write;
import org.failoverdashboard.lab.DashboardClient.Answer;
import org.failoverdashboard.launcher.CommandContext;

/**
 * Sends the edits of one round, and undoes the accepted ones. An undo waits until commits have
 * continued, so that it does not hide the harm of an edit.
 */
final class EditInjector {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** Makes a wait outlast the limit that the checker applies to it. */
  private static final long MARGIN_MILLIS = 5_000;

  private final CommandContext context;
  private final Installation installation;
  private final ClusterServers servers;
  private final RecordingClients clients;
  private final SavedInventory saved;
  private final EditPlan plan;
  private final List<Edit> edits = new CopyOnWriteArrayList<>();
  private final List<String> skipped = new CopyOnWriteArrayList<>();
  private final Set<String> wrongPasswords = new HashSet<>();
  private volatile long faultsEnd = Evidence.OPEN;
  private volatile boolean healingEnded;
  private volatile boolean sending;
  private volatile String undoFailure = "";

  EditInjector(
      Installation installation,
      ClusterServers servers,
      RecordingClients clients,
      SavedInventory saved,
      EditPlan plan) {
    this.context = servers.nodes().getFirst().context();
    this.installation = installation;
    this.servers = servers;
    this.clients = clients;
    this.saved = saved;
    this.plan = plan;
  }

  /** Returns whether the cluster must heal, because the edits stopped commits and were undone. */
  boolean editBeforeFaults() {
    if (editHealthyCluster(Moment.BEFORE)) {
      return false;
    }
    undo(Moment.BEFORE);
    return true;
  }

  /** Returns whether the cluster must heal, because edits were undone. */
  boolean editAfterFaults() {
    editHealthyCluster(Moment.AFTER);
    boolean changed = !inEffect().isEmpty();
    undo(Moment.AFTER);
    return changed;
  }

  /** Returns whether commits continue. */
  private boolean editHealthyCluster(Moment moment) {
    plan.at(moment).forEach(edit -> send(edit, ""));
    long settled = now() + EditChecker.EFFECT_DELAY;
    return inEffect().isEmpty()
        || context.await(
            Duration.ofMillis(EditChecker.EFFECT_DELAY + EditChecker.STALL_LIMIT + MARGIN_MILLIS),
            POLL_INTERVAL,
            () -> clients.firstCommitSince(settled).isPresent());
  }

  /** Starts to watch for the step. The returned task runs beside the faults and the healing. */
  Runnable editDuringFaults() {
    long start = now();
    Map<String, BooleanSupplier> watches = new LinkedHashMap<>();
    if (plan.step() == Step.START) {
      watches.put("", () -> faultsSince(start).anyMatch(fault -> fault.start() >= start));
    } else {
      servers.nodes().forEach(it -> watches.put(it.name(), plan.step().watch(it, servers.shape())));
    }
    List<PlannedEdit> planned = plan.at(Moment.DURING);
    return () -> {
      if (!planned.isEmpty()) {
        awaitStep(watches)
            .ifPresentOrElse(
                actor -> sendAtStep(planned, actor),
                () ->
                    planned.forEach(
                        edit -> skipped.add("not reached: " + edit.kind() + " at " + plan.step())));
      }
      awaitRecovery(start);
      undo(Moment.DURING);
    };
  }

  /** Earlier edits may prevent the step, so they end the wait together with the faults. */
  private Optional<String> awaitStep(Map<String, BooleanSupplier> watches) {
    while (!healingEnded && (now() < faultsEnd || inEffect().isEmpty())) {
      for (Map.Entry<String, BooleanSupplier> watch : watches.entrySet()) {
        if (watch.getValue().getAsBoolean()) {
          return Optional.of(watch.getKey());
        }
      }
      context.pause(Duration.ofMillis(20));
    }
    return Optional.empty();
  }

  private void sendAtStep(List<PlannedEdit> planned, String actor) {
    sending = true;
    if (plan.step() == Step.START) {
      context.pause(Duration.ofMillis(50L * planned.getFirst().choice()));
    }
    planned.forEach(edit -> send(edit, actor));
    sending = false;
  }

  private void awaitRecovery(long start) {
    List<Edit> accepted = inEffect();
    if (accepted.isEmpty()) {
      return;
    }
    context.pause(
        Duration.ofMillis(
            Math.max(0, accepted.getLast().end() + EditChecker.EFFECT_DELAY - now())));
    long settled = now();
    boolean suspended =
        accepted.stream().anyMatch(it -> it.kind().effect == Effect.SUSPENDS_RECOVERY);
    Route route = accepted.getLast().route();
    while (!suspended && clients.firstCommitSince(settled, route).isEmpty()) {
      long lastFault = faultsSince(start).mapToLong(Fault::end).reduce(faultsEnd, Math::max);
      if (now() > Math.max(settled, lastFault) + EditChecker.RECOVERY_LIMIT + MARGIN_MILLIS) {
        return;
      }
      context.pause(POLL_INTERVAL);
    }
  }

  /** After a version conflict, it reads the cluster again as a user would. */
  private void send(PlannedEdit planned, String actor) {
    boolean prunes = planned.kind() == EditKind.PRUNE_STANDBY;
    Lock lock = installation.lockInventory(prunes);
    try {
      for (int attempt = 0; attempt < 3; attempt++) {
        Answer current = installation.send("GET", saved.path(), "", "");
        Answer all = prunes ? installation.send("GET", "/api/v1/inventory", "", "") : current;
        if (current.status() != 200 || all.status() != 200) {
          skipped.add("cannot read the inventory: " + planned.kind());
          return;
        }
        List<JsonNode> others =
            all.body()
                .path("clusters")
                .valueStream()
                .filter(it -> !EditRequest.name(it).equals(servers.shape().cluster()))
                .toList();
        EditRequest request =
            EditRequest.of(
                planned,
                new EditRequest.Facts(
                    (ObjectNode) current.body(), saved.cluster(), others, saved.password(), actor));
        Edit edit = exchange(planned.kind(), planned.moment(), request, current);
        edits.add(edit);
        if (edit.kind() == EditKind.WRONG_PASSWORD && edit.mayHaveApplied()) {
          wrongPasswords.add(edit.target());
        }
        if (edit.status() != 412) {
          return;
        }
      }
    } finally {
      lock.unlock();
    }
  }

  private Edit exchange(EditKind kind, Moment moment, EditRequest request, Answer current) {
    long start = now();
    String version = request.method().equals("POST") ? "" : current.version();
    Answer answer = installation.send(request.method(), request.path(), version, request.body());
    long end = now();
    boolean omitsSafeguards =
        kind == EditKind.IMPORT_STALE_EXPORT
            || kind == EditKind.IMPORT_WITHOUT_POLICY
            || kind == EditKind.PARTIAL_POLICY;
    return new Edit(
        kind,
        moment,
        kind == EditKind.UNDO ? request.method() + " " + request.path() : request.target(),
        start,
        end,
        answer.status(),
        explanation(answer.body()),
        omitsSafeguards
            ? EditChecker.droppedSafeguards(kind, current.body(), installation.get(saved.path()))
            : List.of(),
        kind == EditKind.UNDO ? end : Evidence.OPEN);
  }

  private static String explanation(JsonNode problem) {
    String detail = problem.path("detail").asText("");
    return Stream.concat(
            Stream.of(detail),
            problem
                .path("errors")
                .valueStream()
                .map(error -> error.path("reason").asText(""))
                .filter(reason -> !detail.contains(reason)))
        .collect(Collectors.joining(" "));
  }

  /** An operation or a fault may delay the undo, so it is repeated. */
  private void undo(Moment moment) {
    long start = now();
    while (!inEffect().isEmpty()) {
      if (tryUndo(moment)) {
        long end = now();
        edits.replaceAll(edit -> edit.undone() == Evidence.OPEN ? edit.undoneAt(end) : edit);
        return;
      }
      long since = moment == Moment.DURING ? Math.max(start, faultsEnd) : start;
      if (now() > since + EditChecker.RECOVERY_LIMIT) {
        undoFailure = "the edits cannot be undone; the last request was " + edits.getLast();
        return;
      }
      context.pause(Duration.ofSeconds(2));
    }
  }

  private boolean tryUndo(Moment moment) {
    Lock lock = installation.lockInventory(false);
    try {
      boolean resumed = endSuspensions(moment);
      Answer current = installation.send("GET", saved.path(), "", "");
      Optional<EditRequest> request =
          switch (current.status()) {
            case 200 -> saved.restore(current.body(), wrongPasswords);
            case 404 -> Optional.of(saved.recreate(lastWriter()));
            default -> Optional.empty();
          };
      if (!request.map(it -> sendUndo(moment, it, current)).orElse(current.status() == 200)) {
        return false;
      }
      wrongPasswords.clear();
      return saved.restoreHostAccess().stream()
              .filter(it -> installation.get(it.path()).isMissingNode())
              .allMatch(it -> sendUndo(moment, it, current))
          && resumed;
    } finally {
      lock.unlock();
    }
  }

  /** Leaves the maintenance that a job has started. */
  private boolean endSuspensions(Moment moment) {
    Answer current = installation.send("GET", saved.path(), "", "");
    List<EditRequest> requests = new ArrayList<>();
    if (current.body().path("paused").asBoolean()) {
      requests.add(
          new EditRequest(
              servers.shape().cluster(),
              "POST",
              saved.path() + "/resume",
              EditRequest.reason().toString()));
    }
    inEffect().stream()
        .filter(edit -> edit.kind() == EditKind.MAINTENANCE)
        .map(Edit::target)
        .distinct()
        .filter(node -> SavedInventory.node(current.body(), node).path("maintenance").asBoolean())
        .forEach(node -> requests.add(EditRequest.maintenance(saved.path(), node, false)));
    boolean ended = current.status() == 200 || current.status() == 404;
    for (EditRequest request : requests) {
      ended &= sendUndo(moment, request, current);
    }
    return ended;
  }

  /** Records a repeated refusal only once. */
  private boolean sendUndo(Moment moment, EditRequest request, Answer current) {
    Edit undo = exchange(EditKind.UNDO, moment, request, current);
    if (undo.accepted() || edits.stream().noneMatch(it -> it.toString().equals(undo.toString()))) {
      edits.add(undo);
    }
    return undo.accepted();
  }

  private String lastWriter() {
    return clients.writesSince(0).reversed().stream()
        .filter(Write::acknowledged)
        .findFirst()
        .orElseThrow()
        .node();
  }

  private Stream<Fault> faultsSince(long time) {
    return installation.faults().since(time, servers.nodes()).stream();
  }

  private List<Edit> inEffect() {
    return edits.stream()
        .filter(it -> it.mayHaveApplied() && it.undone() == Evidence.OPEN)
        .toList();
  }

  void faultsEnded() {
    faultsEnd = now();
  }

  void healingEnded() {
    healingEnded = true;
  }

  boolean isEditing() {
    return sending || !inEffect().isEmpty();
  }

  /** Why the inventory could not be restored, or empty. */
  String undoFailure() {
    return undoFailure;
  }

  List<Edit> edits() {
    return List.copyOf(edits);
  }

  /** What was sent, with its outcome, and what was planned but not sent. */
  List<String> outcomes() {
    return Stream.concat(
            edits.stream()
                .map(it ->
                    (it.moment() == Moment.DURING ? "at " + plan.step() : it.moment()) + ": " + it),
            skipped.stream())
        .toList();
  }

  private long now() {
    return context.time().now().toEpochMilli();
  }
}
