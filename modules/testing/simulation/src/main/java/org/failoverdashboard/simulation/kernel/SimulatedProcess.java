package org.failoverdashboard.simulation.kernel;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/** A simulated process with its own threads and clocks. It can be paused or killed. */
public final class SimulatedProcess {
  private final String name;
  private final Scheduler scheduler;
  private final BiConsumer<String, Throwable> failureHandler;
  private final Set<Fiber> fibers = new LinkedHashSet<>();
  private final ProcessTime time;
  private @Nullable Fiber runningFiber;
  private boolean dead;
  private long pausedUntil;
  private int callCount;
  private Runnable beforeCall = () -> {};

  /**
   * @param failureHandler is called when a fiber ends with an unexpected exception
   */
  public SimulatedProcess(
      String name, Scheduler scheduler, BiConsumer<String, Throwable> failureHandler) {
    this.name = name;
    this.scheduler = scheduler;
    this.failureHandler = failureHandler;
    this.time = new ProcessTime(this, scheduler);
  }

  public String name() {
    return name;
  }

  public ProcessTime time() {
    return time;
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  public boolean dead() {
    return dead;
  }

  public long pausedUntil() {
    return pausedUntil;
  }

  public void pause(Duration duration) {
    pausedUntil = Math.max(pausedUntil, scheduler.now() + duration.toNanos());
  }

  /** Starts a thread of it. */
  public Fiber start(String taskName, Fiber.Body body) {
    if (dead) {
      throw new Fiber.Killed();
    }
    Fiber fiber = new Fiber(scheduler, this, name + "/" + taskName, body);
    fibers.add(fiber);
    long wakeTicket = fiber.newTicket();
    scheduler.at(scheduler.now(), () -> fiber.wake(wakeTicket));
    return fiber;
  }

  /** Ends it: none of its threads does anything more, and all end at this moment. */
  public void kill() {
    dead = true;
    fibers.forEach(fiber -> scheduler.at(scheduler.now(), fiber::resume));
  }

  /** Ends it when its world is over, and no event happens any more. */
  public void close() {
    dead = true;
    List.copyOf(fibers).forEach(Fiber::resume);
  }

  /** What happens before its next calls to the outside: a pause or its end, for example. */
  public void beforeCall(Runnable action) {
    beforeCall = action;
  }

  /** How many calls to the outside it has made. */
  public int calls() {
    return callCount;
  }

  /** Every call to the outside begins here: the process may be slow, paused or killed before it. */
  public void call() throws InterruptedException {
    if (dead) {
      throw new Fiber.Killed();
    }
    callCount++;
    beforeCall.run();
    if (dead) {
      throw new Fiber.Killed();
    }
    if (pausedUntil > scheduler.now() || scheduler.random().nextInt(8) == 0) {
      time.sleep(Duration.ofNanos(scheduler.random().nextInt(500_000)));
    }
  }

  /** The thread that runs was interrupted where it could not say so; its next wait will. */
  public void interruptAgain() {
    currentFiber().markInterrupted();
  }

  Fiber currentFiber() {
    return Objects.requireNonNull(runningFiber, "only a fiber of " + name + " may wait");
  }

  void setRunningFiber(@Nullable Fiber fiber) {
    runningFiber = fiber;
  }

  void onFiberEnded(Fiber fiber, @Nullable Throwable failure) {
    fibers.remove(fiber);
    if (failure != null) {
      failureHandler.accept(fiber.toString(), failure);
    }
  }

  /**
   * The clocks of a process: a monotonic one that begins anywhere, and a wall clock that jumps when
   * an operator sets it.
   */
  public static final class ProcessTime implements Time {
    private static final Instant START_TIME = Instant.parse("2026-01-01T00:00:00Z");

    /** A century in nanoseconds. */
    private static final long MAX_CLOCK_OFFSET_NANOS = 3_000_000_000_000_000_000L;

    private final SimulatedProcess process;
    private final Scheduler scheduler;
    private final long monotonicOffset;
    private Duration wallOffset;

    ProcessTime(SimulatedProcess process, Scheduler scheduler) {
      this.process = process;
      this.scheduler = scheduler;
      this.monotonicOffset =
          scheduler.random().nextLong(-MAX_CLOCK_OFFSET_NANOS, MAX_CLOCK_OFFSET_NANOS);
      this.wallOffset = Duration.ofMillis(scheduler.random().nextLong(-500, 500));
    }

    /** An operator sets the wall clock. */
    public void jump(Duration offset) {
      wallOffset = wallOffset.plus(offset);
    }

    @Override
    public Instant now() {
      return START_TIME.plusNanos(scheduler.now()).plus(wallOffset);
    }

    @Override
    public long nanoTime() {
      return monotonicOffset + scheduler.now();
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
      new Promise<Boolean>(process).await(duration);
    }
  }
}
