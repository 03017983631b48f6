package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import org.failoverdashboard.common.time.Backoff;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.policy.Policy;

/**
 * Probes one node in a loop. Between probes it blocks on a socket read, so that it detects a closed
 * connection immediately.
 *
 * <p>A lost connection does not prove a failure, because a single session can be terminated. The
 * monitor reconnects at once, and that result counts.
 */
public final class NodeMonitor {
  /** Opens sessions to the node. */
  @FunctionalInterface
  public interface Server {
    /** Connects and authenticates. */
    Session open() throws NodeException, InterruptedException;
  }

  /** An authenticated connection. */
  public interface Session extends AutoCloseable {
    /** Reads the server's state within the timeout. */
    ServerState probe(Duration timeout) throws NodeException, InterruptedException;

    /** Waits for the given time, and throws as soon as the connection is lost. */
    void awaitDisconnect(Duration timeout) throws NodeException, InterruptedException;

    @Override
    void close();
  }

  /** Receives probe results. */
  @FunctionalInterface
  public interface Sink {
    void observed(ProbeResult result, long atNanos);
  }

  /** Pause after the first failed connect; doubled up to the probe interval. */
  private static final Duration FIRST_RETRY = Duration.ofMillis(10);

  /**
   * The longest retry delay while a server is starting. A former primary accepts writes and sends
   * WAL from the moment that it is up until it is detected and fenced.
   */
  private static final Duration RETRY_AT_START = Duration.ofMillis(50);

  /** Limits the fast retries: each adds a line to the server log, and recovery can take an hour. */
  private static final int RETRIES_AT_START = 100;

  /** The minimum round trips of a login, used for the first estimate of network latency. */
  private static final int ROUND_TRIPS_TO_SIGN_IN = 4;

  private final Server server;
  private final Policy policy;
  private final Sink sink;
  private final Time time;
  private final ExitEvidence evidence;
  private final Backoff backoff;
  private volatile boolean reconnect;
  private int failures;
  private int retriesAtStart;
  private Duration lastRoundTrip = Duration.ZERO;

  public NodeMonitor(Server server, Policy policy, ExitEvidence evidence, Sink sink, Time time) {
    this.evidence = evidence;
    this.backoff = new Backoff(FIRST_RETRY, policy.probeInterval());
    this.server = server;
    this.policy = policy;
    this.sink = sink;
    this.time = time;
  }

  /** Whether this monitor would probe in the same way under the other policy. */
  public boolean hasTimingOf(Policy other) {
    return policy.probeInterval().equals(other.probeInterval())
        && policy.silenceLimit().equals(other.silenceLimit());
  }

  /** Monitors the node until the thread is interrupted. */
  public void run() throws InterruptedException {
    while (true) {
      monitorOneConnection();
    }
  }

  /** Closes the session before the next probe and opens a new one. May be called by any thread. */
  public void reconnect() {
    reconnect = true;
  }

  private void monitorOneConnection() throws InterruptedException {
    reconnect = false;
    long sent = time.nanoTime();
    boolean answered = false;
    try (Session session = open()) {
      lastRoundTrip = Duration.ofNanos(time.nanoTime() - sent).dividedBy(ROUND_TRIPS_TO_SIGN_IN);
      while (!reconnect) {
        sent = time.nanoTime();
        probe(session, sent);
        answered = true;
        session.awaitDisconnect(policy.probeInterval());
      }
    } catch (NodeException failure) {
      if (answered) {
        boolean silent = failure.kind() == FailureKind.TIMED_OUT;
        evidence.sessionEnded(failure.exit(), time.nanoTime());
        report(ended(failure), failure, silent ? sent : time.nanoTime());
      } else {
        report(failure.kind(), failure, sent);
        pause(failure.kind());
      }
    }
  }

  private void report(FailureKind kind, NodeException failure, long atNanos) {
    sink.observed(evidence.classify(kind, failure.detail(), atNanos), atNanos);
  }

  /**
   * Retries once after a reset. A server that restarts after a crash closes a session that has just
   * started, but responds to the next one.
   */
  private Session open() throws NodeException, InterruptedException {
    try {
      return server.open();
    } catch (NodeException first) {
      if (first.kind() != FailureKind.RESET) {
        throw first;
      }
      return server.open();
    }
  }

  private void probe(Session session, long sent) throws NodeException, InterruptedException {
    ServerState state = session.probe(probeTimeout());
    lastRoundTrip = state.roundTrip();
    evidence.served(sent);
    failures = 0;
    retriesAtStart = 0;
    sink.observed(new ProbeResult.Answered(state), sent);
  }

  /** Half the silence limit, so that suspicion precedes confirmation; longer for distant nodes. */
  private Duration probeTimeout() {
    long halfNanos = policy.silenceLimit().toNanos() / 2;
    long farNanos = 3 * lastRoundTrip.toNanos();
    return Duration.ofNanos(Math.max(halfNanos, farNanos));
  }

  /**
   * Classifies the failure of an established connection. Most causes need a reconnect to identify.
   */
  private static FailureKind ended(NodeException failure) {
    return switch (failure.kind()) {
      case TIMED_OUT, ERROR, TOO_MANY_CONNECTIONS -> failure.kind();
      default -> FailureKind.CONNECTION_LOST;
    };
  }

  private void pause(FailureKind failure) throws InterruptedException {
    Duration retry = backoff.delay(++failures);
    boolean soon =
        failure == FailureKind.STARTING_UP
            && retry.compareTo(RETRY_AT_START) > 0
            && retriesAtStart < RETRIES_AT_START;
    retriesAtStart += soon ? 1 : 0;
    time.sleep(soon ? RETRY_AT_START : retry);
  }
}
