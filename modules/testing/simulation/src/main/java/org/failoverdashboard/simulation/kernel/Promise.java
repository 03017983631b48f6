package org.failoverdashboard.simulation.kernel;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A future result that one fiber of its process can wait for. */
public final class Promise<T> {
  private final SimulatedProcess process;
  private @Nullable T value;
  private @Nullable Fiber waiter;
  private long wakeTicket;

  public Promise(SimulatedProcess process) {
    this.process = process;
  }

  /** The first one counts. */
  public void complete(T result) {
    if (value != null) {
      return;
    }
    value = result;
    Fiber fiber = waiter;
    if (fiber != null) {
      long waitTicket = wakeTicket;
      process.scheduler().at(process.scheduler().now(), () -> fiber.wake(waitTicket));
    }
  }

  public boolean done() {
    return value != null;
  }

  /** Empty when the time was over before it was there. */
  public Optional<T> await(Duration timeout) throws InterruptedException {
    if (value == null) {
      long waitTicket = registerWaiter();
      Fiber fiber = process.currentFiber();
      process.scheduler().after(timeout, () -> fiber.wake(waitTicket));
      park(fiber);
    }
    return Optional.ofNullable(value);
  }

  public T await() throws InterruptedException {
    while (value == null) {
      registerWaiter();
      park(process.currentFiber());
    }
    return value;
  }

  private long registerWaiter() {
    Fiber fiber = process.currentFiber();
    waiter = fiber;
    wakeTicket = fiber.newTicket();
    return wakeTicket;
  }

  private void park(Fiber fiber) throws InterruptedException {
    fiber.throwIfInterrupted();
    fiber.park();
    waiter = null;
    fiber.throwIfInterrupted();
  }
}
