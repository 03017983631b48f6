package org.failoverdashboard.simulation.postgres;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.NodeMonitor;
import org.failoverdashboard.simulation.kernel.Promise;
import org.failoverdashboard.simulation.kernel.Scheduler;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;
import org.failoverdashboard.simulation.net.HostNetwork;
import org.jspecify.annotations.Nullable;

/**
 * A client session on a simulated server. A statement is executed on arrival, even if the client
 * has stopped waiting.
 */
public final class ServerSession implements NodeMonitor.Session {
  /** A statement that is answered at once. */
  @FunctionalInterface
  public interface Statement<T> {
    T on(SimulatedServer server) throws NodeException;
  }

  /** A statement that is answered when the server gets to it. */
  @FunctionalInterface
  interface SlowStatement<T> {
    void on(SimulatedServer server, Consumer<Reply<T>> reply);
  }

  private final SimulatedProcess process;
  private final HostNetwork network;
  private final SimulatedServer server;
  private final int life;
  private final Promise<NodeException> closed;
  private @Nullable Runnable abandon;
  private NodeException.Exit exit = NodeException.Exit.NOT_SEEN;

  private ServerSession(
      SimulatedProcess process, HostNetwork network, SimulatedServer server, int life) {
    this.process = process;
    this.network = network;
    this.server = server;
    this.life = life;
    this.closed = new Promise<>(process);
  }

  /** Connects and signs in. */
  public static ServerSession open(
      SimulatedProcess process, HostNetwork network, SimulatedServer server, Duration timeout)
      throws NodeException, InterruptedException {
    process.call();
    if (network.rejects(server.name())) {
      throw new NodeException(FailureKind.REFUSED, "rejected by a firewall");
    }
    Promise<Reply<Integer>> signedIn = new Promise<>(process);
    String here = process.name();
    network.send(
        here,
        server.name(),
        () ->
            server.connect(
                answer -> network.send(server.name(), here, () -> signedIn.complete(answer))));
    Reply<Integer> answer =
        signedIn
            .await(timeout)
            .orElseThrow(() -> new NodeException(FailureKind.TIMED_OUT, "no answer to a connect"));
    ServerSession session = new ServerSession(process, network, server, answer.get());
    server.attach(session);
    return session;
  }

  @Override
  public ServerState probe(Duration timeout) throws NodeException, InterruptedException {
    Scheduler scheduler = process.scheduler();
    long sent = scheduler.now();
    Function<Duration, ServerState> seen =
        call(timeout, there -> SimulatedProbeRow.of(there, scheduler.now()));
    return seen.apply(Duration.ofNanos(scheduler.now() - sent));
  }

  public <T> T call(Duration timeout, Statement<T> statement)
      throws NodeException, InterruptedException {
    return slowly(
        timeout,
        (there, reply) -> {
          try {
            reply.accept(new Reply.Result<>(statement.on(there)));
          } catch (NodeException failure) {
            reply.accept(new Reply.Error<>(failure));
          }
        });
  }

  /** A commit that was sent. */
  public static final class Commit {
    private final Promise<Reply<Boolean>> answered;

    private Commit(Promise<Reply<Boolean>> answered) {
      this.answered = answered;
    }

    /**
     * False when it is not acknowledged yet after so long.
     *
     * @throws NodeException when it never will be
     */
    public boolean await(Duration timeout) throws NodeException, InterruptedException {
      Reply<Boolean> answer = answered.await(timeout).orElse(null);
      return answer != null && answer.get();
    }
  }

  /** Sends a commit; as many can be waited for as there are sessions. */
  public Commit commit(String what) throws NodeException, InterruptedException {
    return new Commit(
        send((there, reply) ->
            there.commit(
                what,
                false,
                acknowledged ->
                    reply.accept(
                        acknowledged
                            ? new Reply.Result<>(true)
                            : new Reply.Error<>(
                                new NodeException(FailureKind.ERROR, "takes no writes"))))));
  }

  /** Commits something, and returns when that is acknowledged. */
  public void commit(String what, Duration timeout) throws NodeException, InterruptedException {
    Commit sent = commit(what);
    if (!sent.await(timeout)) {
      close();
      throw new NodeException(FailureKind.TIMED_OUT, "no answer for " + timeout.toMillis() + " ms");
    }
  }

  private <T> Promise<Reply<T>> send(SlowStatement<T> statement)
      throws NodeException, InterruptedException {
    process.call();
    if (network.rejects(server.name())) {
      close();
    }
    failIfClosed();
    Promise<Reply<T>> answered = new Promise<>(process);
    abandon = () -> answered.complete(new Reply.Error<>(lost()));
    network.send(
        process.name(),
        server.name(),
        () -> server.arrive(life, () -> statement.on(server, reply(answered)), this::reset));
    return answered;
  }

  private <T> T slowly(Duration timeout, SlowStatement<T> statement)
      throws NodeException, InterruptedException {
    Promise<Reply<T>> answered = send(statement);
    Reply<T> answer = answered.await(timeout).orElse(null);
    abandon = null;
    if (answer == null) {
      close();
      throw new NodeException(FailureKind.TIMED_OUT, "no answer for " + timeout.toMillis() + " ms");
    }
    return answer.get();
  }

  private <T> Consumer<Reply<T>> reply(Promise<Reply<T>> answered) {
    return answer -> network.send(server.name(), process.name(), () -> answered.complete(answer));
  }

  @Override
  public void awaitDisconnect(Duration timeout) throws NodeException, InterruptedException {
    failIfClosed();
    closed.await(timeout);
    failIfClosed();
  }

  /** The server's kernel says that the connection is no more. */
  void reset() {
    network.send(server.name(), process.name(), this::ended);
  }

  /** The backend exits, and the client learns how. */
  void exited(NodeException.Exit how) {
    network.send(
        server.name(),
        process.name(),
        () -> {
          exit = how;
          ended();
        });
  }

  private void ended() {
    closed.complete(lost());
    if (abandon != null) {
      abandon.run();
    }
  }

  @Override
  public void close() {
    closed.complete(lost());
    server.detach(this);
  }

  public boolean open() {
    return !closed.done();
  }

  private void failIfClosed() throws NodeException {
    if (closed.done()) {
      throw lost();
    }
  }

  private NodeException lost() {
    return new NodeException(FailureKind.RESET, server.name() + " closed the connection", exit);
  }
}
