package org.failoverdashboard.bench.live;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.failoverdashboard.bench.browsers.BrowserSession;
import org.failoverdashboard.launcher.CommandContext;

/**
 * Sends REST requests at a constant rate and measures their latency.
 *
 * <p>Each connection blocks on its own platform thread, because a handoff between threads would add
 * scheduling delay to the measurement.
 */
final class RestLoad {
  private static final int CONNECTION_COUNT = 64;
  private static final int TIMEOUT_MS = 20_000;

  /** So long it takes at most until all threads are there. */
  private static final long START_DELAY_NANOS = 200_000_000;

  private final BrowserSession session;
  private final CommandContext commandContext;
  private final AtomicLong failureCount = new AtomicLong();

  RestLoad(BrowserSession session, CommandContext commandContext) {
    // HttpURLConnection keeps only 5 connections open by default.
    System.setProperty("http.maxConnections", Integer.toString(CONNECTION_COUNT));
    this.session = session;
    this.commandContext = commandContext;
  }

  /** How many requests were not answered with 200. */
  long failureCount() {
    return failureCount.get();
  }

  /**
   * Asks for one path after the other, so often and for so long. A time begins when its request was
   * due, also where that had to wait because no connection was free. Returns the times in µs.
   */
  Histogram run(List<String> paths, int perSecond, Duration length) {
    Plan plan =
        new Plan(
            paths,
            perSecond,
            length.toSeconds() * perSecond,
            commandContext.time().nanoTime() + START_DELAY_NANOS,
            new AtomicLong());
    Histogram latency = new SynchronizedHistogram(3);
    try (ExecutorService executor = Executors.newFixedThreadPool(CONNECTION_COUNT)) {
      for (int i = 0; i < CONNECTION_COUNT; i++) {
        executor.execute(() -> sendRequests(plan, latency));
      }
    }
    return latency;
  }

  /**
   * The requests and their schedule.
   *
   * @param next the number of the next unclaimed request
   */
  private record Plan(
      List<String> paths, int perSecond, long count, long startNanos, AtomicLong next) {
    long dueNanos(long number) {
      return startNanos + number * 1_000_000_000L / perSecond;
    }

    /** Neighbours in the list do not follow one another. */
    String path(long number) {
      return paths.get((int) (number * 37 % paths.size()));
    }
  }

  /** Takes one request after the other, until none is left. */
  private void sendRequests(Plan plan, Histogram latency) {
    for (long i = plan.next.getAndIncrement(); i < plan.count; i = plan.next.getAndIncrement()) {
      sleepUntil(plan.dueNanos(i));
      if (!tryRequest(plan.path(i))) {
        failureCount.incrementAndGet();
      }
      latency.recordValue((commandContext.time().nanoTime() - plan.dueNanos(i)) / 1_000);
    }
  }

  private void sleepUntil(long dueNanos) {
    for (long remainingNanos = dueNanos - commandContext.time().nanoTime();
        remainingNanos > 0;
        remainingNanos = dueNanos - commandContext.time().nanoTime()) {
      LockSupport.parkNanos(remainingNanos);
    }
  }

  private boolean tryRequest(String path) {
    try {
      HttpURLConnection request =
          (HttpURLConnection) session.program().resolve(path).toURL().openConnection();
      request.setRequestProperty("Cookie", session.cookie());
      request.setRequestProperty("Accept", "application/json");
      request.setConnectTimeout(TIMEOUT_MS);
      request.setReadTimeout(TIMEOUT_MS);
      boolean requestFailed = request.getResponseCode() >= HttpURLConnection.HTTP_BAD_REQUEST;
      // Read to its end, whatever it says: else the connection cannot be used again.
      try (InputStream body = requestFailed ? request.getErrorStream() : request.getInputStream()) {
        if (body != null) {
          body.readAllBytes();
        }
      }
      return request.getResponseCode() == HttpURLConnection.HTTP_OK;
    } catch (IOException e) {
      return false;
    }
  }
}
