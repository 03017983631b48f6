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
  private final int serverGeneration;
  private final Promise<NodeException> closeReason;
  private @Nullable Runnable abandonAction;
  private NodeException.Exit exit = NodeException.Exit.NOT_SEEN;

  private ServerSession(
      SimulatedProcess process, HostNetwork network, SimulatedServer server, int serverGeneration) {
    this.process = process;
    this.network = network;
    this.server = server;
    this.serverGeneration = serverGeneration;
    this.closeReason = new Promise<>(process);
  }

  /** Connects and signs in. */
  public static ServerSession open(
      SimulatedProcess process, HostNetwork network, SimulatedServer server, Duration timeout)
      throws NodeException, InterruptedException {
    process.call();
    if (network.rejects(server.name())) {
      throw new NodeException(FailureKind.REFUSED, "rejected by a firewall");
    }
    Promise<Reply<Integer>> loginReply = new Promise<>(process);
    String clientHost = process.name();
    network.send(
        clientHost,
        server.name(),
        () ->
            server.connect(reply ->
                network.send(server.name(), clientHost, () -> loginReply.complete(reply))));
    Reply<Integer> reply =
        loginReply
            .await(timeout)
            .orElseThrow(() -> new NodeException(FailureKind.TIMED_OUT, "no answer to a connect"));
    ServerSession session = new ServerSession(process, network, server, reply.get());
    server.attach(session);
    return session;
  }

  @Override
  public ServerState probe(Duration timeout) throws NodeException, InterruptedException {
    Scheduler scheduler = process.scheduler();
    long sentNanos = scheduler.now();
    Function<Duration, ServerState> stateFactory =
        call(timeout, target -> SimulatedProbeRow.capture(target, scheduler.now()));
    return stateFactory.apply(Duration.ofNanos(scheduler.now() - sentNanos));
  }

  public <T> T call(Duration timeout, Statement<T> statement)
      throws NodeException, InterruptedException {
    return callSlowStatement(
        timeout,
        (target, reply) -> {
          try {
            reply.accept(new Reply.Result<>(statement.on(target)));
          } catch (NodeException failure) {
            reply.accept(new Reply.Error<>(failure));
          }
        });
  }

  /** A commit that was sent. */
  public static final class Commit {
    private final Promise<Reply<Boolean>> pendingReply;

    private Commit(Promise<Reply<Boolean>> pendingReply) {
      this.pendingReply = pendingReply;
    }

    /**
     * False when it is not acknowledged yet after so long.
     *
     * @throws NodeException when it never will be
     */
    public boolean await(Duration timeout) throws NodeException, InterruptedException {
      Reply<Boolean> reply = pendingReply.await(timeout).orElse(null);
      return reply != null && reply.get();
    }
  }

  /** Sends a commit; as many can be waited for as there are sessions. */
  public Commit commit(String label) throws NodeException, InterruptedException {
    SlowStatement<Boolean> statement =
        (target, reply) ->
            target.commits().commit(label, false, success -> reply.accept(commitReply(success)));
    return new Commit(sendStatement(statement));
  }

  private static Reply<Boolean> commitReply(boolean acknowledged) {
    return acknowledged
        ? new Reply.Result<>(true)
        : new Reply.Error<>(new NodeException(FailureKind.ERROR, "takes no writes"));
  }

  /** Commits something, and returns when that is acknowledged. */
  public void commit(String label, Duration timeout) throws NodeException, InterruptedException {
    Commit pendingCommit = commit(label);
    if (!pendingCommit.await(timeout)) {
      close();
      throw new NodeException(FailureKind.TIMED_OUT, "no answer for " + timeout.toMillis() + " ms");
    }
  }

  private <T> Promise<Reply<T>> sendStatement(SlowStatement<T> statement)
      throws NodeException, InterruptedException {
    process.call();
    if (network.rejects(server.name())) {
      close();
    }
    failIfClosed();
    Promise<Reply<T>> pendingReply = new Promise<>(process);
    abandonAction = () -> pendingReply.complete(new Reply.Error<>(connectionLostError()));
    network.send(
        process.name(),
        server.name(),
        () ->
            server.arrive(
                serverGeneration,
                () -> statement.on(server, replySender(pendingReply)),
                this::reset));
    return pendingReply;
  }

  private <T> T callSlowStatement(Duration timeout, SlowStatement<T> statement)
      throws NodeException, InterruptedException {
    Promise<Reply<T>> pendingReply = sendStatement(statement);
    Reply<T> reply = pendingReply.await(timeout).orElse(null);
    abandonAction = null;
    if (reply == null) {
      close();
      throw new NodeException(FailureKind.TIMED_OUT, "no answer for " + timeout.toMillis() + " ms");
    }
    return reply.get();
  }

  private <T> Consumer<Reply<T>> replySender(Promise<Reply<T>> pendingReply) {
    return reply -> network.send(server.name(), process.name(), () -> pendingReply.complete(reply));
  }

  @Override
  public void awaitDisconnect(Duration timeout) throws NodeException, InterruptedException {
    failIfClosed();
    closeReason.await(timeout);
    failIfClosed();
  }

  /** The server's kernel says that the connection is no more. */
  void reset() {
    network.send(server.name(), process.name(), this::onConnectionLost);
  }

  /** The backend exits, and the client learns how. */
  void onBackendExit(NodeException.Exit exitKind) {
    network.send(
        server.name(),
        process.name(),
        () -> {
          exit = exitKind;
          onConnectionLost();
        });
  }

  private void onConnectionLost() {
    closeReason.complete(connectionLostError());
    if (abandonAction != null) {
      abandonAction.run();
    }
  }

  @Override
  public void close() {
    closeReason.complete(connectionLostError());
    server.detach(this);
  }

  public boolean open() {
    return !closeReason.done();
  }

  private void failIfClosed() throws NodeException {
    if (closeReason.done()) {
      throw connectionLostError();
    }
  }

  private NodeException connectionLostError() {
    return new NodeException(FailureKind.RESET, server.name() + " closed the connection", exit);
  }
}
