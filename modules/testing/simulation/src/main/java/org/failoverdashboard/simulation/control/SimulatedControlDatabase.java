package org.failoverdashboard.simulation.control;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.failoverdashboard.simulation.kernel.Promise;
import org.failoverdashboard.simulation.kernel.Scheduler;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;
import org.failoverdashboard.simulation.net.HostNetwork;

/** The simulated control database server. Each request is one transaction, executed on arrival. */
public final class SimulatedControlDatabase {
  public static final String HOST = "control";

  /** The data source's socketTimeout. */
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

  /** How it is with it. */
  public enum Phase {
    UP,
    SLOW,
    READ_ONLY,
    DOWN
  }

  private record Answer<T>(Optional<T> value, String failure) {}

  private final Scheduler scheduler;
  private final HostNetwork network;
  private final ControlTables tables;
  private Phase phase = Phase.UP;

  public SimulatedControlDatabase(Scheduler scheduler, HostNetwork network, ControlTables tables) {
    this.scheduler = scheduler;
    this.network = network;
    this.tables = tables;
  }

  public void phase(Phase to) {
    phase = to;
  }

  public Phase phase() {
    return phase;
  }

  /** Asks something that changes nothing. */
  public <T> T read(SimulatedProcess caller, Function<ControlTables, T> query)
      throws SimulatedDatabaseException, InterruptedException {
    return execute(caller, false, query, QUERY_TIMEOUT);
  }

  /**
   * Has something changed.
   *
   * @throws SimulatedDatabaseException also when it was changed and the answer got lost
   */
  public <T> T write(SimulatedProcess caller, Function<ControlTables, T> update)
      throws SimulatedDatabaseException, InterruptedException {
    return write(caller, update, QUERY_TIMEOUT);
  }

  /** Writes with a timeout chosen by the caller. */
  public <T> T write(SimulatedProcess caller, Function<ControlTables, T> update, Duration timeout)
      throws SimulatedDatabaseException, InterruptedException {
    return execute(caller, true, update, timeout);
  }

  private <T> T execute(
      SimulatedProcess caller, boolean isWrite, Function<ControlTables, T> query, Duration timeout)
      throws SimulatedDatabaseException, InterruptedException {
    caller.call();
    Promise<Answer<T>> response = new Promise<>(caller);
    network.send(caller.name(), HOST, () -> handleRequest(caller, isWrite, query, response));
    Answer<T> answer =
        response
            .await(timeout)
            .orElseThrow(() ->
                new SimulatedDatabaseException("no answer for " + timeout.toMillis() + " ms"));
    return answer.value().orElseThrow(() -> new SimulatedDatabaseException(answer.failure()));
  }

  private <T> void handleRequest(
      SimulatedProcess caller,
      boolean isWrite,
      Function<ControlTables, T> query,
      Promise<Answer<T>> response) {
    long delayNanos = phase == Phase.SLOW ? scheduler.random().nextLong(6_000_000_000L) : 200_000;
    scheduler.afterNanos(
        delayNanos,
        () -> {
          Answer<T> answer = runQuery(isWrite, query);
          network.send(HOST, caller.name(), () -> response.complete(answer));
        });
  }

  private <T> Answer<T> runQuery(boolean isWrite, Function<ControlTables, T> query) {
    return switch (phase) {
      case DOWN -> new Answer<>(Optional.empty(), "connection refused");
      case READ_ONLY ->
          isWrite
              ? new Answer<>(Optional.empty(), "cannot execute in a read-only transaction")
              : new Answer<>(Optional.of(query.apply(tables)), "");
      case UP, SLOW -> new Answer<>(Optional.of(query.apply(tables)), "");
    };
  }
}
