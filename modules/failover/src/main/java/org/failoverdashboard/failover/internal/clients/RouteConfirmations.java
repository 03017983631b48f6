package org.failoverdashboard.failover.internal.clients;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges successful tests of a client address with the other instances. The statements run in
 * the background, because waiting for the control database would lengthen a measured outage.
 */
final class RouteConfirmations {
  private static final System.Logger LOG = System.getLogger(RouteConfirmations.class.getName());
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

  private record Confirmation(NodeId primary, long expiryNanos) {}

  @FunctionalInterface
  private interface Exchange {
    void run() throws SQLException;
  }

  private final ClusterId cluster;
  private final RoutingContext context;
  private final ThreadFactory threads;
  private @Nullable Thread running;
  private long nextExchangeNanos;
  private volatile Optional<Confirmation> latest = Optional.empty();

  RouteConfirmations(ClusterId cluster, RoutingContext context, ThreadFactory threads) {
    this.cluster = cluster;
    this.context = context;
    this.threads = threads;
    this.nextExchangeNanos = context.time().nanoTime();
  }

  /** Keeps the control database free for failovers while a route normally follows a promotion. */
  void primaryChanged() {
    nextExchangeNanos = context.deadlineAfter(MIN_INTERVAL.multipliedBy(2));
  }

  /** Confirms to the requesting instances that this instance reaches the primary. */
  void confirm(NodeId primary) {
    latest = Optional.empty();
    start(() -> context.store().confirm(cluster, primary, context.monitoring().instanceName()));
  }

  /** Returns whether another instance is known to have reached the primary recently. */
  boolean request(NodeId primary, Duration wait) throws InterruptedException {
    long expiryNanos = context.deadlineAfter(RouteStore.CONFIRMATION_LIFETIME);
    start(() ->
        latest =
            context
                .store()
                .requestConfirmation(cluster, primary, context.monitoring().instanceName())
                .map(_ -> new Confirmation(primary, expiryNanos)));
    if (running != null) {
      running.join(wait);
    }
    return latest
        .filter(it -> it.primary().equals(primary) && !context.hasPassed(it.expiryNanos()))
        .isPresent();
  }

  private void start(Exchange exchange) {
    if ((running != null && running.isAlive()) || !context.hasPassed(nextExchangeNanos)) {
      return;
    }
    nextExchangeNanos = context.deadlineAfter(MIN_INTERVAL);
    running =
        threads.newThread(() -> {
          try {
            exchange.run();
          } catch (SQLException failure) {
            LOG.log(
                System.Logger.Level.DEBUG,
                "Could not consult the other instances about a route",
                failure);
          }
        });
    running.start();
  }
}
