package org.failoverdashboard.simulation.kernel;

import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** A simulated thread that runs only when the scheduler selects it. */
public final class Fiber {
  /** What it does. */
  @FunctionalInterface
  public interface Body {
    void run() throws InterruptedException;
  }

  private final Scheduler scheduler;
  private final SimulatedProcess process;
  private final String name;
  private final Semaphore runPermit = new Semaphore(0);
  private final Promise<Boolean> completion;
  private boolean ended;
  private boolean interrupted;
  private long currentTicket;
  private @Nullable Throwable failure;

  Fiber(Scheduler scheduler, SimulatedProcess process, String name, Body body) {
    this.scheduler = scheduler;
    this.process = process;
    this.name = name;
    this.completion = new Promise<>(process);
    Thread.ofVirtual().name(name).start(() -> run(body));
  }

  private void run(Body body) {
    runPermit.acquireUninterruptibly();
    try {
      if (!process.dead()) {
        body.run();
      }
    } catch (Killed killed) {
      // its process is gone
    } catch (InterruptedException interruption) {
      // it was asked to end
    } catch (RuntimeException | Error thrown) {
      failure = thrown;
    } finally {
      ended = true;
      scheduler.switchToScheduler();
    }
  }

  /** Runs it until it waits again; called by the scheduler only. */
  void resume() {
    if (ended) {
      return;
    }
    process.setRunningFiber(this);
    scheduler.switchToFiber(runPermit, name);
    process.setRunningFiber(null);
    if (ended) {
      completion.complete(true);
      process.onFiberEnded(this, failure);
    }
  }

  /**
   * Waits until another fiber wakes it with the ticket given.
   *
   * @throws Killed when its process was killed meanwhile
   */
  void park() {
    scheduler.switchToScheduler();
    runPermit.acquireUninterruptibly();
    if (process.dead()) {
      throw new Killed();
    }
  }

  /** Returns a ticket for one wait. A wake-up with an outdated ticket is ignored. */
  long newTicket() {
    return ++currentTicket;
  }

  /** Wakes it if it still waits for that; its process may be paused. */
  void wake(long ticket) {
    if (ended || ticket != currentTicket) {
      return;
    }
    long pausedUntil = process.pausedUntil();
    if (pausedUntil > scheduler.now()) {
      scheduler.at(pausedUntil, () -> wake(ticket));
      return;
    }
    currentTicket++;
    resume();
  }

  public void interrupt() {
    interrupted = true;
    long wakeTicket = currentTicket;
    scheduler.at(scheduler.now(), () -> wake(wakeTicket));
  }

  void markInterrupted() {
    interrupted = true;
  }

  void throwIfInterrupted() throws InterruptedException {
    if (interrupted) {
      interrupted = false;
      throw new InterruptedException();
    }
  }

  public Promise<Boolean> end() {
    return completion;
  }

  @Override
  public String toString() {
    return name;
  }

  /** The process ends here and now: no code of it may run any further, nor catch this. */
  public static final class Killed extends Error {
    private static final long serialVersionUID = 1;

    Killed() {
      super("the process was killed", null, false, false);
    }
  }
}
