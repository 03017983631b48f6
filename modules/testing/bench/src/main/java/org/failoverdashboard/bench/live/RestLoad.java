package org.failoverdashboard.bench.live;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.failoverdashboard.bench.Histogram;
import org.failoverdashboard.bench.browsers.BrowserSession;
import org.failoverdashboard.launcher.CommandContext;

/**
 * Sends REST requests at a constant rate and measures their latency.
 *
 * <p>Each connection blocks on its own platform thread, because a handoff between threads would add
 * scheduling delay to the measurement.
 */
final class RestLoad {
  private static final int CONNECTIONS = 64;
  private static final int LIMIT_MS = 20_000;

  /** So long it takes at most until all threads are there. */
  private static final long BEGINNING_NANOS = 200_000_000;

  private final BrowserSession door;
  private final CommandContext commandContext;
  private final AtomicLong refused = new AtomicLong();

  RestLoad(BrowserSession door, CommandContext commandContext) {
    // How many HttpURLConnection keeps open: 5, unless told.
    System.setProperty("http.maxConnections", Integer.toString(CONNECTIONS));
    this.door = door;
    this.commandContext = commandContext;
  }

  /** How many requests were not answered with 200. */
  long refused() {
    return refused.get();
  }

  /**
   * Asks for one path after the other, so often and for so long. A time begins when its request was
   * due, also where that had to wait because no connection was free.
   */
  Histogram ask(List<String> paths, int perSecond, Duration length) {
    Plan plan =
        new Plan(
            paths,
            perSecond,
            length.toSeconds() * perSecond,
            commandContext.time().nanoTime() + BEGINNING_NANOS,
            new AtomicLong());
    Histogram all = new Histogram();
    try (ExecutorService threads = Executors.newFixedThreadPool(CONNECTIONS)) {
      Stream.generate(() -> CompletableFuture.supplyAsync(() -> follow(plan), threads))
          .limit(CONNECTIONS)
          .toList()
          .forEach(spread -> all.add(spread.join()));
    }
    return all;
  }

  /**
   * What is asked, and when.
   *
   * @param next the number of the request that nobody has taken yet
   */
  private record Plan(
      List<String> paths, int perSecond, long count, long startNanos, AtomicLong next) {
    long due(long number) {
      return startNanos + number * 1_000_000_000L / perSecond;
    }

    /** Neighbours in the list do not follow one another. */
    String path(long number) {
      return paths.get((int) (number * 37 % paths.size()));
    }
  }

  /** Takes one request after the other, until none is left. */
  private Histogram follow(Plan plan) {
    Histogram spread = new Histogram();
    for (long i = plan.next.getAndIncrement(); i < plan.count; i = plan.next.getAndIncrement()) {
      awaitMoment(plan.due(i));
      if (!isAnswered(plan.path(i))) {
        refused.incrementAndGet();
      }
      spread.record((commandContext.time().nanoTime() - plan.due(i)) / 1_000);
    }
    return spread;
  }

  private void awaitMoment(long due) {
    for (long early = due - commandContext.time().nanoTime();
        early > 0;
        early = due - commandContext.time().nanoTime()) {
      LockSupport.parkNanos(early);
    }
  }

  private boolean isAnswered(String path) {
    try {
      HttpURLConnection request =
          (HttpURLConnection) door.program().resolve(path).toURL().openConnection();
      request.setRequestProperty("Cookie", door.cookie());
      request.setRequestProperty("Accept", "application/json");
      request.setConnectTimeout(LIMIT_MS);
      request.setReadTimeout(LIMIT_MS);
      boolean failed = request.getResponseCode() >= HttpURLConnection.HTTP_BAD_REQUEST;
      // Read to its end, whatever it says: else the connection cannot be used again.
      try (InputStream answer = failed ? request.getErrorStream() : request.getInputStream()) {
        if (answer != null) {
          answer.readAllBytes();
        }
      }
      return request.getResponseCode() == HttpURLConnection.HTTP_OK;
    } catch (IOException e) {
      return false;
    }
  }
}
