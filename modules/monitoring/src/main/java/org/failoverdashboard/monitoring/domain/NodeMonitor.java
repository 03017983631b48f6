package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.time.Time;

/**
 * Watches one node for as long as it runs: a probe, then a blocked read until the next one, so that
 * the end of the connection is noticed in the moment in which the kernel closes it.
 *
 * <p>A connection that ends is no proof (a session may be terminated): a fresh connect follows at
 * once, and what comes of that is the observation that counts.
 */
public final class NodeMonitor {
  /** The way to the node. */
  @FunctionalInterface
  public interface Server {
    /** Connects and signs in. */
    Session open() throws NodeException, InterruptedException;
  }

  /** A connection that is signed in. */
  public interface Session extends AutoCloseable {
    /** What the server says of itself, if it does so in time. */
    ServerState look(Duration patience) throws NodeException, InterruptedException;

    /** Returns after that time, and fails in the moment in which the connection ends. */
    void awaitEnd(Duration patience) throws NodeException, InterruptedException;

    @Override
    void close();
  }

  /** Where observations go. */
  @FunctionalInterface
  public interface Sink {
    void observed(ProbeResult result, long atNanos);
  }

  /** Pause after the first failed connect; doubled up to the probe interval. */
  private static final Duration FIRST_RETRY = Duration.ofMillis(10);

  /**
   * The longest pause while a server starts. An old primary takes writes, and feeds standbys, from
   * the moment it is up until it was seen and fenced.
   */
  private static final Duration RETRY_AT_START = Duration.ofMillis(50);

  /** For so many connects: each is a line in the server's log, and a recovery may take an hour. */
  private static final int RETRIES_AT_START = 100;

  /**
   * At least so many round trips it takes to connect and sign in: how far the node is, at first.
   */
  private static final int ROUND_TRIPS_TO_SIGN_IN = 4;

  private final Server server;
  private final Policy policy;
  private final Sink sink;
  private final Time time;
  private Duration retry = FIRST_RETRY;
  private int retriesAtStart;
  private Duration lastRoundTrip = Duration.ZERO;

  public NodeMonitor(Server server, Policy policy, Sink sink, Time time) {
    this.server = server;
    this.policy = policy;
    this.sink = sink;
    this.time = time;
  }

  /** Watches until it is interrupted. */
  public void run() throws InterruptedException {
    while (true) {
      watchOneConnection();
    }
  }

  private void watchOneConnection() throws InterruptedException {
    long sent = time.nanoTime();
    boolean answered = false;
    try (Session session = open()) {
      lastRoundTrip = Duration.ofNanos(time.nanoTime() - sent).dividedBy(ROUND_TRIPS_TO_SIGN_IN);
      while (true) {
        sent = time.nanoTime();
        look(session, sent);
        answered = true;
        session.awaitEnd(policy.probeInterval());
      }
    } catch (NodeException failure) {
      if (answered) {
        boolean silent = failure.kind() == FailureKind.TIMED_OUT;
        sink.observed(ended(failure), silent ? sent : time.nanoTime());
      } else {
        sink.observed(new ProbeResult.Failed(failure.kind(), failure.detail()), sent);
        pause(failure.kind());
      }
    }
  }

  /**
   * A server that recovers from a crash ends without a word even the session that began a moment
   * before; one that begins after that is answered. So only the second close says something.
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

  private void look(Session session, long sent) throws NodeException, InterruptedException {
    ServerState state = session.look(patience());
    lastRoundTrip = state.roundTrip();
    retry = FIRST_RETRY;
    retriesAtStart = 0;
    sink.observed(new ProbeResult.Answered(state), sent);
  }

  /**
   * Half the silence limit, so that silence is suspected before it is proof; more when far away.
   */
  private Duration patience() {
    long halfNanos = policy.silenceLimit().toNanos() / 2;
    long farNanos = 3 * lastRoundTrip.toNanos();
    return Duration.ofNanos(Math.max(halfNanos, farNanos));
  }

  /** A connection that had worked ends by silence, or in a way that a fresh connect explains. */
  private static ProbeResult.Failed ended(NodeException failure) {
    FailureKind kind =
        switch (failure.kind()) {
          case TIMED_OUT, ERROR, TOO_MANY_CONNECTIONS -> failure.kind();
          case CONNECTION_LOST,
              REFUSED,
              RESET,
              UNROUTABLE,
              STARTING_UP,
              STARTING_OR_STOPPING,
              SHUTTING_DOWN,
              AUTHENTICATION,
              NO_PASSWORD,
              UNRESOLVED,
              NOT_POSTGRESQL,
              UNTRUSTED ->
              FailureKind.CONNECTION_LOST;
        };
    return new ProbeResult.Failed(kind, failure.detail());
  }

  private void pause(FailureKind failure) throws InterruptedException {
    boolean soon =
        failure == FailureKind.STARTING_UP
            && retry.compareTo(RETRY_AT_START) > 0
            && retriesAtStart < RETRIES_AT_START;
    retriesAtStart += soon ? 1 : 0;
    time.sleep(soon ? RETRY_AT_START : retry);
    Duration doubled = retry.multipliedBy(2);
    retry = doubled.compareTo(policy.probeInterval()) < 0 ? doubled : policy.probeInterval();
  }
}
