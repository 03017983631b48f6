package org.failoverdashboard.simulation.kernel;

import java.time.Duration;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A deterministic scheduler with virtual time. Only one thread runs at a time, so the same seed
 * always produces the same run.
 */
public final class Scheduler {
  private record Event(long at, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int timeComparison = Long.compare(at, other.at);
      return timeComparison != 0 ? timeComparison : Long.compare(order, other.order);
    }
  }

  /** In real time: a fiber that keeps the baton for so long waits for something outside. */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final Semaphore runPermit = new Semaphore(0);
  private final SplittableRandom random;
  private long now;
  private long nextSequence;
  private final AtomicLong processedEvents = new AtomicLong();

  public Scheduler(SplittableRandom random) {
    this.random = random;
  }

  /** Virtual nanoseconds since the world's beginning. */
  public long now() {
    return now;
  }

  /** How many events have happened. */
  public long done() {
    return processedEvents.get();
  }

  public SplittableRandom random() {
    return random;
  }

  public void at(long nanos, Runnable action) {
    events.add(new Event(Math.max(nanos, now), nextSequence++, action));
  }

  public void after(Duration delay, Runnable action) {
    at(now + delay.toNanos(), action);
  }

  public void afterNanos(long delay, Runnable action) {
    at(now + delay, action);
  }

  /** Repeats it for ever. */
  public void every(Duration period, Runnable action) {
    after(
        period,
        () -> {
          action.run();
          every(period, action);
        });
  }

  /**
   * Runs all events up to that time, and {@code afterEach} after each one.
   *
   * <p>The events run on a virtual thread, which switches to a fiber without a system call. The
   * caller watches for hangs, which is cheaper than a timeout on every switch.
   */
  public void runUntil(long deadline, Runnable afterEach) {
    FutureTask<Boolean> eventLoop = new FutureTask<>(() -> runEvents(deadline, afterEach), true);
    Thread thread = Thread.ofVirtual().name("scheduler").start(eventLoop);
    try {
      for (long lastEventCount = done(); !thread.join(STALL_TIMEOUT); lastEventCount = done()) {
        if (done() == lastEventCount) {
          // The interrupted loop reports which fiber is blocked.
          thread.interrupt();
        }
      }
      eventLoop.get();
    } catch (InterruptedException interrupted) {
      thread.interrupt();
      Thread.currentThread().interrupt();
      throw new IllegalStateException("The simulation was interrupted", interrupted);
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof Error error) {
        throw error;
      }
      throw failure.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(failure);
    }
  }

  private void runEvents(long deadline, Runnable afterEach) {
    while (!events.isEmpty() && events.peek().at() <= deadline) {
      Event nextEvent = events.poll();
      now = nextEvent.at();
      processedEvents.incrementAndGet();
      nextEvent.action().run();
      afterEach.run();
    }
    now = Math.max(now, deadline);
  }

  /** Forgets everything that was to happen. */
  public void clear() {
    events.clear();
  }

  /** Lets that fiber run until it waits or ends. */
  void switchToFiber(Semaphore fiberPermit, String name) {
    fiberPermit.release();
    try {
      runPermit.acquire();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(
          "Interrupted while waiting for " + name + ", which may be blocked outside the simulation",
          interrupted);
    }
  }

  void switchToScheduler() {
    runPermit.release();
  }
}
