package org.failoverdashboard.bench.campaign;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.failoverdashboard.bench.campaign.Evidence.Fault;
import org.failoverdashboard.bench.campaign.Evidence.Prediction;
import org.failoverdashboard.bench.campaign.RoundPlan.PlannedFault;
import org.failoverdashboard.bench.campaign.RoundPlan.Response;
import org.failoverdashboard.bench.campaign.RoundPlan.Target;
import org.failoverdashboard.launcher.CommandContext;
import org.jspecify.annotations.Nullable;

/** Executes the plan of one round. */
final class FaultInjector {
  private static final Duration PREDICTION_LIMIT = Duration.ofSeconds(45);

  private final CommandContext context;
  private final Installation installation;
  private final ClusterServers servers;
  private final RecordingClients clients;
  private final Claims claims;
  private final Operator operator;
  private final Host primary;
  private final Queue<Prediction> predictions = new ConcurrentLinkedQueue<>();
  private final Queue<String> actions = new ConcurrentLinkedQueue<>();
  private final List<Host> leader;
  private final List<Host> controlPrimary;
  private volatile long firstFaultEnd = Evidence.OPEN;

  FaultInjector(
      Installation installation,
      ClusterServers servers,
      RecordingClients clients,
      Claims claims,
      Operator operator,
      Host primary) {
    this.operator = operator;
    this.context = primary.context();
    this.installation = installation;
    this.servers = servers;
    this.clients = clients;
    this.claims = claims;
    this.primary = primary;
    leader = installation.leader();
    controlPrimary = installation.controlPrimary();
  }

  /** Returns when every fault has ended. */
  void run(RoundPlan plan) {
    if (plan.reload()) {
      installation.reloadHaproxy();
      actions.add("HAProxy reload");
    }
    PlannedFault first = plan.faults().getFirst();
    if (plan.response() != Response.NONE) {
      loseSite(first, plan.response());
      return;
    }
    Optional<String> promise = plan.faults().size() == 1 ? promise(first) : Optional.empty();
    List<Runnable> tasks = new ArrayList<>();
    plan.faults().stream().skip(1).forEach(fault -> tasks.add(atStep(fault)));
    tasks.add(() -> {
      try {
        inject(first, primary, promise);
      } finally {
        firstFaultEnd = now();
      }
    });
    Workers.inParallel(tasks, Runnable::run);
  }

  /**
   * In a third of these rounds the site's members stay, so that the leader asks for the approval.
   */
  private void loseSite(PlannedFault planned, Response response) {
    boolean withMembers = planned.choice() % 3 > 0;
    Optional<String> promise = claims.promiseOfApproval();
    List<Host> hosts =
        affected(planned.kind(), primary).stream()
            .filter(host -> withMembers || servers.nodes().contains(host))
            .toList();
    Fault fault = begin(planned, hosts);
    if (fault == null) {
      return;
    }
    long injected = startFault(planned, fault, hosts);
    Optional<String> alert = operator.awaitApprovalAlert(injected);
    actions.add(
        alert
            .map(summary ->
                response == Response.APPROVE ? operator.approve(summary) : "not approved")
            .orElse("no alert asked for approval"));
    Fault ended = endFault(planned, fault, hosts, injected);
    promise.ifPresent(
        statement -> predictions.add(new Prediction(ended, statement, alert.isPresent())));
  }

  private Optional<String> promise(PlannedFault fault) {
    return switch (fault.target()) {
      case PRIMARY -> claims.promise(fault.kind());
      case CONTROL_PRIMARY ->
          Optional.of("the group is protected").filter(_ -> installation.isIntact());
      default -> Optional.empty();
    };
  }

  private Runnable atStep(PlannedFault fault) {
    if (fault.step() == Step.START) {
      return () -> {
        context.pause(Duration.ofMillis(50L + 70L * fault.choice()));
        inject(
            fault, Shape.pick(new SplittableRandom(fault.choice()), standbys()), Optional.empty());
      };
    }
    Map<Host, BooleanSupplier> watches = new LinkedHashMap<>();
    (fault.step() == Step.ELECTION ? installation.members() : servers.nodes())
        .forEach(host -> watches.put(host, fault.step().watch(host, servers.shape())));
    return () -> {
      while (now() < firstFaultEnd + fault.step().timeoutMillis()) {
        for (Map.Entry<Host, BooleanSupplier> watch : watches.entrySet()) {
          if (watch.getValue().getAsBoolean()) {
            inject(fault, watch.getKey(), Optional.empty());
            return;
          }
        }
        context.pause(Duration.ofMillis(20));
      }
      actions.add("not reached: " + fault);
    };
  }

  private void inject(PlannedFault planned, Host actor, Optional<String> promise) {
    FaultKind kind = planned.kind();
    List<Host> candidates =
        candidates(planned, actor).stream().filter(installation.faults()::isFree).toList();
    List<Host> hosts =
        candidates.isEmpty()
            ? candidates
            : affected(kind, candidates.get(planned.choice() % candidates.size()));
    Fault fault = begin(planned, hosts);
    if (fault == null) {
      return;
    }
    if (kind == FaultKind.SWITCHOVER) {
      actions.add("SWITCHOVER " + operator.switchOver(""));
      installation.faults().end(fault, now());
      return;
    }
    long injected = startFault(planned, fault, hosts);
    boolean recovered =
        promise.isPresent()
            && context.await(
                PREDICTION_LIMIT,
                Duration.ofSeconds(1),
                () ->
                    planned.target() == Target.PRIMARY
                        ? clients.firstCommitSince(injected).isPresent()
                        : installation.commits());
    Fault ended = endFault(planned, fault, hosts, injected);
    promise.ifPresent(statement -> predictions.add(new Prediction(ended, statement, recovered)));
  }

  /** Reserves the hosts. Returns null if one has another fault. */
  private @Nullable Fault begin(PlannedFault planned, List<Host> hosts) {
    Fault fault =
        hosts.isEmpty()
            ? null
            : installation.faults().begin(planned.kind(), hosts, now()).orElse(null);
    if (fault == null) {
      actions.add("no free host: " + planned);
    }
    return fault;
  }

  /** Returns when the fault was in effect on all hosts. */
  private long startFault(PlannedFault planned, Fault fault, List<Host> hosts) {
    Workers.inParallel(hosts, host -> host.run(planned.kind().start));
    actions.add(planned + " " + fault.hosts());
    return now();
  }

  private Fault endFault(PlannedFault planned, Fault fault, List<Host> hosts, long injected) {
    context.pause(Duration.ofMillis(Math.max(0, injected + planned.duration().toMillis() - now())));
    long end = now();
    // A standby that returns with its former primary would confirm that primary's commits.
    boolean guarded = planned.kind() == FaultKind.REGION_LOSS && servers.shape().hasTwoSites();
    Workers.inParallel(hosts, host -> host.run(planned.kind().end + (guarded ? " guarded" : "")));
    return installation.faults().end(fault, end);
  }

  private List<Host> candidates(PlannedFault fault, Host actor) {
    return switch (fault.kind() == FaultKind.SWITCHOVER ? Target.PRIMARY : fault.target()) {
      case PRIMARY -> List.of(primary);
      case STANDBY -> standbys();
      case ACTOR -> List.of(actor);
      case OTHER_NODE -> servers.nodes().stream().filter(node -> !node.equals(actor)).toList();
      case LEADER -> leader;
      case CONTROL_PRIMARY -> controlPrimary;
      case MEMBER -> installation.members();
    };
  }

  private List<Host> standbys() {
    return servers.nodes().stream().filter(node -> !node.equals(primary)).toList();
  }

  private List<Host> affected(FaultKind kind, Host target) {
    return kind == FaultKind.REGION_LOSS
        ? Stream.concat(
                servers.nodes().stream(),
                installation.members().stream().filter(_ -> installation.isGroup()))
            .filter(host -> host.region() == target.region() && installation.faults().isFree(host))
            .toList()
        : List.of(target);
  }

  List<Prediction> predictions() {
    return List.copyOf(predictions);
  }

  /** What was injected, and what was planned but not injected. */
  List<String> actions() {
    return List.copyOf(actions);
  }

  private long now() {
    return context.time().now().toEpochMilli();
  }
}
