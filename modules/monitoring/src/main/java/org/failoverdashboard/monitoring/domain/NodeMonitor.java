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

  /** Chooses the pause between successful probes. */
  public interface Pace {
    /** Always uses the configured interval. */
    Pace FIXED = new Pace() {};

    default Duration interval(Policy policy) {
      return policy.probeInterval();
    }

    /** Receives the time by which a pause exceeded its interval. */
    default void recordDelay(long nanos) {}
  }

  /** Pause after the first failed connect; doubled up to the probe interval. */
  private static final Duration FIRST_RETRY_DELAY = Duration.ofMillis(10);

  /**
   * The longest retry delay while a server is starting. A former primary accepts writes and sends
   * WAL from the moment that it is up until it is detected and fenced.
   */
  private static final Duration STARTUP_RETRY_DELAY = Duration.ofMillis(50);

  /** Limits the fast retries: each adds a line to the server log, and recovery can take an hour. */
  private static final int MAX_STARTUP_RETRIES = 100;

  /** The minimum round trips of a login, used for the first estimate of network latency. */
  private static final int LOGIN_ROUND_TRIPS = 4;

  private final Server server;
  private final Policy policy;
  private final Pace pace;
  private final Sink sink;
  private final Time time;
  private final ExitEvidence evidence;
  private final Backoff backoff;
  private volatile boolean reconnectRequested;
  private int failureCount;
  private int startupRetries;
  private Duration lastRoundTrip = Duration.ZERO;

  public NodeMonitor(Server server, Policy policy, ExitEvidence evidence, Sink sink, Time time) {
    this(server, policy, Pace.FIXED, evidence, sink, time);
  }

  public NodeMonitor(
      Server server, Policy policy, Pace pace, ExitEvidence evidence, Sink sink, Time time) {
    this.pace = pace;
    this.evidence = evidence;
    this.backoff = new Backoff(FIRST_RETRY_DELAY, policy.probeInterval());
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
    reconnectRequested = true;
  }

  private void monitorOneConnection() throws InterruptedException {
    reconnectRequested = false;
    long sentNanos = time.nanoTime();
    boolean responded = false;
    try (Session session = openSession()) {
      lastRoundTrip = Duration.ofNanos(time.nanoTime() - sentNanos).dividedBy(LOGIN_ROUND_TRIPS);
      while (!reconnectRequested) {
        sentNanos = time.nanoTime();
        probe(session, sentNanos);
        responded = true;
        pause(session);
      }
    } catch (NodeException failure) {
      if (responded) {
        boolean timedOut = failure.kind() == FailureKind.TIMED_OUT;
        evidence.recordSessionEnd(failure.exit(), time.nanoTime());
        reportFailure(classifyDisconnect(failure), failure, timedOut ? sentNanos : time.nanoTime());
      } else {
        reportFailure(failure.kind(), failure, sentNanos);
        waitBeforeRetry(failure.kind());
      }
    }
  }

  private void pause(Session session) throws NodeException, InterruptedException {
    Duration interval = pace.interval(policy);
    long dueNanos = time.nanoTime() + interval.toNanos();
    session.awaitDisconnect(interval);
    pace.recordDelay(time.nanoTime() - dueNanos);
  }

  private void reportFailure(FailureKind kind, NodeException failure, long atNanos) {
    sink.observed(evidence.classify(kind, failure.detail(), atNanos), atNanos);
  }

  /**
   * Retries once after a reset. A server that restarts after a crash closes a session that has just
   * started, but responds to the next one.
   */
  private Session openSession() throws NodeException, InterruptedException {
    try {
      return server.open();
    } catch (NodeException firstFailure) {
      if (firstFailure.kind() != FailureKind.RESET) {
        throw firstFailure;
      }
      return server.open();
    }
  }

  private void probe(Session session, long sentNanos) throws NodeException, InterruptedException {
    ServerState state = session.probe(probeTimeout());
    lastRoundTrip = state.roundTrip();
    evidence.recordResponse(sentNanos);
    failureCount = 0;
    startupRetries = 0;
    sink.observed(new ProbeResult.Answered(state), sentNanos);
  }

  /**
   * Half the unresponsive timeout, so that suspicion precedes confirmation; longer for distant
   * nodes.
   */
  private Duration probeTimeout() {
    long halfTimeoutNanos = policy.silenceLimit().toNanos() / 2;
    long roundTripBudgetNanos = 3 * lastRoundTrip.toNanos();
    return Duration.ofNanos(Math.max(halfTimeoutNanos, roundTripBudgetNanos));
  }

  /**
   * Classifies the failure of an established connection. Most causes need a reconnect to identify.
   */
  private static FailureKind classifyDisconnect(NodeException failure) {
    return switch (failure.kind()) {
      case TIMED_OUT, ERROR, TOO_MANY_CONNECTIONS -> failure.kind();
      default -> FailureKind.CONNECTION_LOST;
    };
  }

  private void waitBeforeRetry(FailureKind failure) throws InterruptedException {
    Duration retryDelay = backoff.delay(++failureCount);
    boolean retrySoon =
        failure == FailureKind.STARTING_UP
            && retryDelay.compareTo(STARTUP_RETRY_DELAY) > 0
            && startupRetries < MAX_STARTUP_RETRIES;
    startupRetries += retrySoon ? 1 : 0;
    time.sleep(retrySoon ? STARTUP_RETRY_DELAY : retryDelay);
  }
}
