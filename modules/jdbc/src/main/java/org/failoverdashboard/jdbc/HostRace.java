package org.failoverdashboard.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Connects to several hosts at once, keeps the first connection and collects the errors. */
final class HostRace {
  /** Connects to one host within a limited time. */
  @FunctionalInterface
  interface Connector {
    Connection connect(String host) throws SQLException;
  }

  private static final String UNABLE_TO_CONNECT_SQLSTATE = "08001";

  private final Connector connector;
  private final Map<String, SQLException> failuresByHost = new ConcurrentSkipListMap<>();

  HostRace(Connector connector) {
    this.connector = connector;
  }

  /** Returns null if every host fails. */
  @Nullable Connection connectToFirst(List<String> hosts) {
    CompletableFuture<Optional<Connection>> firstConnection = new CompletableFuture<>();
    AtomicInteger pendingAttempts = new AtomicInteger(hosts.size());
    for (String host : hosts) {
      Thread.ofPlatform()
          .daemon()
          .name("connect-" + host)
          .start(() -> {
            try {
              Connection connection = connector.connect(host);
              if (!firstConnection.complete(Optional.of(connection))) {
                connection.close();
              }
            } catch (SQLException failure) {
              failuresByHost.put(host, failure);
            } finally {
              if (pendingAttempts.decrementAndGet() == 0) {
                firstConnection.complete(Optional.empty());
              }
            }
          });
    }
    return firstConnection.join().orElse(null);
  }

  /**
   * Prefers a wrong login (SQLSTATE class 28) or database name (3D), which callers must not treat
   * as an outage.
   */
  SQLException mostRelevantFailure() {
    return failuresByHost.values().stream()
        .filter(failure -> String.valueOf(failure.getSQLState()).matches("(28|3D)..."))
        .findFirst()
        .orElseGet(() ->
            new SQLException(
                failuresByHost.entrySet().stream()
                    .map(host -> host.getKey() + ": " + host.getValue().getMessage())
                    .collect(Collectors.joining("; ", "No host accepts writes. ", "")),
                UNABLE_TO_CONNECT_SQLSTATE));
  }
}
