package org.failoverdashboard.common.tasks;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Work that every instance repeats at a fixed interval. To schedule it, return it from a CDI
 * producer of {@code PeriodicTask} or {@code List<PeriodicTask>}; the list is empty if a feature is
 * off. Set all options before that.
 *
 * <p>A task runs outside a transaction and without a request scope. A step never overlaps itself.
 * While one step of a timer task is stuck, its other steps run on another thread.
 */
public final class PeriodicTask {
  /** The code of a step. It reports a failure by throwing. */
  @FunctionalInterface
  public interface Action {
    void run() throws Exception;
  }

  /**
   * A part of a task that fails independently of the others.
   *
   * @param name identifies the step in the log and in the {@code task} label of its metric
   */
  public record Step(String name, Action action) {}

  /** What starts the runs of a task. */
  public enum Trigger {
    /** An EJB timer, which passes each run to a pooled platform thread. */
    TIMER,
    /** The task's own virtual thread, for short and frequent runs that belong with the probes. */
    VIRTUAL_THREAD,
    /** The task's own platform thread, for work that must continue when all others are blocked. */
    PLATFORM_THREAD
  }

  final String name;
  final Duration interval;
  final List<Step> steps;
  Trigger trigger = Trigger.TIMER;
  boolean runsAtStartup;
  boolean sharesConnection;
  BooleanSupplier condition = () -> true;
  Consumer<String> outageListener = _ -> {};
  Action stopAction = () -> {};

  /** Creates a task whose only step has the task's name. */
  public PeriodicTask(String name, Duration interval, Action action) {
    this(name, interval, List.of(new Step(name, action)));
  }

  /** Creates a task whose steps run in the given order, unless one is stuck. */
  public PeriodicTask(String name, Duration interval, List<Step> steps) {
    this.name = name;
    this.interval = interval;
    this.steps = List.copyOf(steps);
  }

  /** Starts the first run at once instead of after one interval. */
  public PeriodicTask atStartup() {
    runsAtStartup = true;
    return this;
  }

  /** Replaces the default, {@link Trigger#TIMER}. */
  public PeriodicTask triggeredBy(Trigger trigger) {
    this.trigger = trigger;
    return this;
  }

  /** Skips runs while the condition is false. A skipped run does not count as a success. */
  public PeriodicTask when(BooleanSupplier condition) {
    this.condition = condition;
    return this;
  }

  /** Lets the steps of a run reuse one pooled connection. They must then not wait for nodes. */
  public PeriodicTask sharingConnection() {
    sharesConnection = true;
    return this;
  }

  /** Passes the reason to the listener when a step finds the control database unavailable. */
  public PeriodicTask onOutage(Consumer<String> listener) {
    outageListener = listener;
    return this;
  }

  /** Runs the action at shutdown, after all tasks have been stopped. */
  public PeriodicTask onStop(Action action) {
    stopAction = action;
    return this;
  }
}
