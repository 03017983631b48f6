package org.failoverdashboard.failover.internal.clients;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.failover.api.ClientPaths.AddressStatus;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Tests the address that applications use, regularly and after each change of primary. */
final class AddressMonitor {
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration EXPLANATION_INTERVAL = Duration.ofSeconds(15);
  private static final int CONNECTIONS = 3;

  /** After a change, tests follow each other closely for this long, to measure the outage. */
  private static final Duration FAST_PERIOD = Duration.ofSeconds(5);

  private static final Duration FAST_INTERVAL = Duration.ofMillis(100);

  private final AddressProbe probe;
  private final RoutingContext context;
  private final RouteHistory history;
  private final RouteConfirmations confirmations;
  private final String address;
  private @Nullable NodeId testedPrimary;
  private @Nullable ClientProblem misrouted;
  private @Nullable ClientProblem unverified;
  private long nextTestNanos;
  private long nextExplanationNanos;
  private long fastUntilNanos;
  private volatile AddressStatus status;

  AddressMonitor(AddressProbe probe) {
    this.probe = probe;
    this.context = probe.context();
    this.history = new RouteHistory(context.time().now());
    this.confirmations =
        new RouteConfirmations(probe.cluster(), context, probe.cancels().threads());
    this.address = probe.endpoint().address().toString();
    this.status = new AddressStatus(address, null, null, List.of());
    this.fastUntilNanos = context.time().nanoTime();
  }

  /** Any thread may call this. */
  AddressStatus status() {
    return status;
  }

  void check() throws InterruptedException {
    testIfDue();
    while (isMeasuring()) {
      context.time().sleep(FAST_INTERVAL);
      testIfDue();
    }
  }

  private boolean isMeasuring() {
    return history.awaitsFirstSuccess() && !context.hasPassed(fastUntilNanos);
  }

  private void testIfDue() throws InterruptedException {
    Node primary = writablePrimary().orElse(null);
    if (misrouted != null && context.primary(probe.cluster()).isEmpty()) {
      // The cluster now follows another one, so no route can be wrong.
      misrouted = null;
      publish(null, null);
    }
    NodeId primaryId = primary == null ? null : primary.id();
    if (!Objects.equals(primaryId, testedPrimary)) {
      testedPrimary = primaryId;
      history.reset();
      confirmations.primaryChanged();
      unverified = null;
      nextTestNanos = context.time().nanoTime();
      fastUntilNanos = context.deadlineAfter(FAST_PERIOD);
      publish(null, misrouted);
    }
    if (primary == null || !context.hasPassed(nextTestNanos)) {
      return;
    }
    long regularTestNanos = context.deadlineAfter(INTERVAL);
    Instant start = context.time().now();
    try {
      test(primary);
      if (history.isConfirmed()) {
        nextTestNanos = regularTestNanos;
      }
    } catch (AddressProbe.InconclusiveException inconclusive) {
      misrouted = null;
      unverified = unverifiedProblem(inconclusive);
      history.reset();
      history.recordUnverified(context.time().now());
      nextTestNanos = regularTestNanos;
    } catch (SQLException failure) {
      unverified = unverifiedProblem(failure);
      // An error on the primary neither ends a known outage nor discards a measurement at once.
      if (misrouted == null && context.hasPassed(fastUntilNanos)) {
        history.recordUnverified(start);
        nextTestNanos = regularTestNanos;
      }
    }
    publish(
        history.isConfirmed() && unverified == null ? primary.name() : null,
        misrouted != null ? misrouted : unverified);
  }

  private ClientProblem unverifiedProblem(SQLException failure) {
    return new ClientProblem(
        ClientProblem.Cause.ADDRESS_UNVERIFIED, address, RoutingContext.describe(failure));
  }

  private void test(Node primary) throws SQLException, InterruptedException {
    long startNanos = context.time().nanoTime();
    Optional<Boolean> reached = reachesWhilePrimary(primary);
    if (reached.isEmpty()) {
      return;
    }
    if (reached.get()) {
      history.recordSuccess(context.time().now());
      if (history.isConfirmed()) {
        misrouted = null;
        unverified = null;
        confirmations.confirm(primary.id());
      }
      return;
    }
    // A proxy that responds wrongly fails its own clients, whatever other instances reach.
    boolean confirmedElsewhere =
        confirmations.request(primary.id(), isMeasuring() ? Duration.ZERO : TIMEOUT);
    if (confirmedElsewhere && !probe.cancels().isReachable()) {
      throw new AddressProbe.InconclusiveException(
          "the instance %s cannot connect to it, but another instance reaches the primary through it"
              .formatted(context.monitoring().instanceName()));
    }
    if (history.recordFailure(startNanos)
        && (misrouted == null || context.hasPassed(nextExplanationNanos))) {
      misrouted =
          new ClientProblem(ClientProblem.Cause.ADDRESS_MISROUTED, address, probe.explain(primary));
      nextExplanationNanos = context.deadlineAfter(EXPLANATION_INTERVAL);
    }
  }

  /**
   * Returns empty once the node is no longer the writable primary. A test of a lost host ends only
   * at its timeout, and waiting for that would count as client outage.
   */
  private Optional<Boolean> reachesWhilePrimary(Node primary)
      throws SQLException, InterruptedException {
    int connections = history.awaitsFirstSuccess() ? 1 : CONNECTIONS;
    Duration timeout = isMeasuring() ? FAST_INTERVAL : TIMEOUT;
    FutureTask<Boolean> test = new FutureTask<>(() -> probe.reaches(primary, connections, timeout));
    probe.cancels().threads().newThread(test).start();
    while (true) {
      try {
        return Optional.of(test.get(FAST_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
      } catch (TimeoutException _) {
        if (writablePrimary().filter(node -> node.id().equals(primary.id())).isEmpty()) {
          return Optional.empty();
        }
      } catch (ExecutionException failure) {
        if (failure.getCause() instanceof SQLException error) {
          throw error;
        }
        throw new IllegalStateException(failure.getCause());
      }
    }
  }

  /**
   * Load balancers follow a promoted node before its publication, which may have to wait for the
   * control database. Only the observations know the primary of an emergency failover.
   */
  private Optional<Node> writablePrimary() {
    return context
        .monitoring()
        .cluster(probe.cluster())
        .map(ClusterObserved::observations)
        .flatMap(it ->
            Optional.ofNullable(it.successor())
                .flatMap(it.cluster()::node)
                .or(() -> it.primary().map(NodeObservations::node)))
        .filter(node -> context.acceptsWrites(probe.cluster(), node));
  }

  private void publish(@Nullable String routedTo, @Nullable ClientProblem problem) {
    status =
        new AddressStatus(
            address, routedTo, history.lastInterruption(), Stream.ofNullable(problem).toList());
  }
}
