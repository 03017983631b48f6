package org.failoverdashboard.failover.internal.clients;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.api.ClientProblem.Cause;
import org.failoverdashboard.failover.api.ClientPaths.CommandStatus;
import org.failoverdashboard.failover.internal.clients.RouteStore.CommandResult;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.regions.api.hooks.Hook;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Runs a cluster's route command on the leader instance. Every instance reads its latest result.
 *
 * <p>Invariant: a former primary is never named with the term of the operation that replaces it, so
 * a command can reject a late attempt by its term.
 */
final class CommandController {
  private static final Duration READ_INTERVAL = Duration.ofSeconds(10);

  /**
   * Limits the processes of all clusters, because a new leader runs every command. Repetitions have
   * their own limit, so that they cannot delay the route to a new primary.
   */
  record Permits(Semaphore changes, Semaphore repetitions) {
    Permits() {
      this(new Semaphore(32), new Semaphore(4));
    }
  }

  /** What a schedule belongs to. Any change makes the command due at once. */
  private record Target(long leaseToken, long term, Map<String, String> values) {}

  private final ClusterId id;
  private final RoutingContext context;
  private final Permits permits;
  private final BooleanSupplier needed;

  private volatile Optional<CommandResult> latest = Optional.empty();
  private volatile boolean active;
  private @Nullable Target target;
  private CommandSchedule schedule;
  private long nextReadNanos;

  /**
   * @param needed false cancels a running command
   */
  CommandController(ClusterId id, RoutingContext context, Permits permits, BooleanSupplier needed) {
    this.id = id;
    this.context = context;
    this.permits = permits;
    this.needed = needed;
    this.nextReadNanos = context.time().nanoTime();
    this.schedule = CommandSchedule.startingAt(nextReadNanos);
  }

  CommandStatus status() {
    Node primary = context.primary(id).orElse(null);
    if (primary == null || !active) {
      return new CommandStatus(null, List.of());
    }
    Optional<CommandResult> result = resultFor(primary);
    Optional<String> error = result.map(CommandResult::error);
    if (result.filter(CommandResult::routed).isEmpty()) {
      String detail = error.orElse("has not finished");
      return new CommandStatus(
          null, List.of(new ClientProblem(Cause.COMMAND_PENDING, primary.name(), detail)));
    }
    return new CommandStatus(
        primary.name(),
        error.map(it -> new ClientProblem(Cause.COMMAND_FAILING, primary.name(), it)).stream()
            .toList());
  }

  void reconcile() throws IOException, SQLException, InterruptedException {
    Cluster cluster = context.inventory().cluster(id).orElse(null);
    Node primary = context.primary(id).orElse(null);
    if (cluster == null || primary == null || !context.isRoutedHere(id)) {
      active = false;
      return;
    }
    Map<String, String> values = new HashMap<>(Hook.values("new_primary", primary));
    values.put("cluster", cluster.name());
    Target current = new Target(context.leadership().token(), cluster.term(), values);
    boolean wasRouted = isRouted(primary);
    if (!current.equals(target)
        || !status().problems().isEmpty()
        || context.hasPassed(nextReadNanos)) {
      latest = context.store().readCommand(id);
      nextReadNanos = context.deadlineAfter(READ_INTERVAL);
    }
    active = true;
    boolean routed = isRouted(primary);
    if (!current.equals(target) || (wasRouted && !routed)) {
      target = current;
      schedule = CommandSchedule.startingAt(context.time().nanoTime());
    }
    // An operator may have routed the clients to another node already, as after an emergency
    // failover. A repetition must not send them back.
    if (!context.mayAct(id)
        || !context.hasPassed(schedule.dueNanos())
        || (routed && !context.isSoleWriter(id, primary))) {
      return;
    }
    Semaphore permit = routed ? permits.repetitions() : permits.changes();
    if (permit.tryAcquire()) {
      try {
        attempt(cluster.name(), primary, current);
      } finally {
        permit.release();
      }
    }
  }

  private void attempt(String cluster, Node primary, Target current)
      throws IOException, SQLException, InterruptedException {
    Long term = context.store().settledTerm(id, primary.id()).orElse(null);
    if (term == null) {
      return;
    }
    Map<String, String> values = new HashMap<>(current.values());
    values.put("term", term.toString());
    CommandRunner.Result result =
        CommandRunner.run(
            context.commands().arguments(Hook.ROUTE, cluster, values),
            context.commands().timeout(Hook.ROUTE, cluster),
            () -> isWanted(primary, current),
            context.time());
    if (!isWanted(primary, current)) {
      context.store().invalidateCommandAfter(id, term, primary.id());
      return;
    }
    schedule = schedule.after(result.succeeded(), context.time().nanoTime());
    boolean wasRouted = isRouted(primary);
    String error = result.succeeded() ? null : result.summary();
    latest = Optional.of(context.store().writeCommand(id, term, primary.id(), error));
    if (error != null) {
      throw new IOException("the route command " + error);
    }
    if (!wasRouted) {
      context.report(
          id,
          Hook.ROUTE.label(),
          "The route command has routed clients to %s in term %d.".formatted(primary.name(), term));
    }
  }

  private boolean isWanted(Node primary, Target current) {
    return needed.getAsBoolean()
        && context.leadership().leading()
        && context.leadership().token() == current.leaseToken()
        && context.primary(id).filter(it -> it.id().equals(primary.id())).isPresent();
  }

  private boolean isRouted(Node primary) {
    return resultFor(primary).filter(CommandResult::routed).isPresent();
  }

  private Optional<CommandResult> resultFor(Node primary) {
    return latest.filter(it -> it.primary().equals(primary.id()));
  }
}
