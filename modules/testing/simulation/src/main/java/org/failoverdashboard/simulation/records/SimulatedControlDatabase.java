package org.failoverdashboard.simulation.records;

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
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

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
  public <T> T read(SimulatedProcess asking, Function<ControlTables, T> question)
      throws SimulatedDatabaseException, InterruptedException {
    return ask(asking, false, question, TIMEOUT);
  }

  /**
   * Has something changed.
   *
   * @throws SimulatedDatabaseException also when it was changed and the answer got lost
   */
  public <T> T write(SimulatedProcess asking, Function<ControlTables, T> change)
      throws SimulatedDatabaseException, InterruptedException {
    return write(asking, change, TIMEOUT);
  }

  /** Writes for whoever does not wait so long. */
  public <T> T write(SimulatedProcess asking, Function<ControlTables, T> change, Duration timeout)
      throws SimulatedDatabaseException, InterruptedException {
    return ask(asking, true, change, timeout);
  }

  private <T> T ask(
      SimulatedProcess asking,
      boolean writes,
      Function<ControlTables, T> question,
      Duration timeout)
      throws SimulatedDatabaseException, InterruptedException {
    asking.call();
    Promise<Answer<T>> answered = new Promise<>(asking);
    network.send(asking.name(), HOST, () -> arrived(asking, writes, question, answered));
    Answer<T> answer =
        answered
            .await(timeout)
            .orElseThrow(() ->
                new SimulatedDatabaseException("no answer for " + timeout.toMillis() + " ms"));
    return answer.value().orElseThrow(() -> new SimulatedDatabaseException(answer.failure()));
  }

  private <T> void arrived(
      SimulatedProcess asking,
      boolean writes,
      Function<ControlTables, T> question,
      Promise<Answer<T>> answered) {
    long delay = phase == Phase.SLOW ? scheduler.random().nextLong(6_000_000_000L) : 200_000;
    scheduler.afterNanos(
        delay,
        () -> {
          Answer<T> answer = carryOut(writes, question);
          network.send(HOST, asking.name(), () -> answered.complete(answer));
        });
  }

  private <T> Answer<T> carryOut(boolean writes, Function<ControlTables, T> question) {
    return switch (phase) {
      case DOWN -> new Answer<>(Optional.empty(), "connection refused");
      case READ_ONLY ->
          writes
              ? new Answer<>(Optional.empty(), "cannot execute in a read-only transaction")
              : new Answer<>(Optional.of(question.apply(tables)), "");
      case UP, SLOW -> new Answer<>(Optional.of(question.apply(tables)), "");
    };
  }
}
