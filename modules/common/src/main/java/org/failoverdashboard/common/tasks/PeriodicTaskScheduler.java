package org.failoverdashboard.common.tasks;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.Timeout;
import jakarta.ejb.Timer;
import jakarta.ejb.TimerConfig;
import jakarta.ejb.TimerService;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.enterprise.concurrent.ContextServiceDefinition;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.concurrent.ManagedThreadFactoryDefinition;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.failoverdashboard.common.threads.ManagedThreads;
import org.failoverdashboard.common.time.Time;

/**
 * Schedules every {@link PeriodicTask} that a CDI producer returns. Timers are not persistent, so
 * each instance runs its own.
 *
 * <p>A timer only passes its tasks to a pool, in which each step occupies at most one thread. A
 * task that hangs therefore holds none of the threads that Liberty uses for timers and requests.
 */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
@ContextServiceDefinition(
    name = ManagedThreads.CONTEXT,
    cleared = {},
    unchanged = ContextServiceDefinition.TRANSACTION)
@ManagedThreadFactoryDefinition(name = ManagedThreads.PLATFORM, context = ManagedThreads.CONTEXT)
@ManagedThreadFactoryDefinition(
    name = ManagedThreads.VIRTUAL,
    context = ManagedThreads.CONTEXT,
    virtual = true)
public class PeriodicTaskScheduler {
  /** Short, because a running failover may already have used most of Liberty's stop timeout. */
  private static final long STOP_TIMEOUT_MILLIS = 1_000;

  @Inject private Instance<PeriodicTask> tasks;
  @Inject private Instance<List<PeriodicTask>> taskLists;
  @Inject private Event<StepStatus> scheduledSteps;
  @Inject private Time time;
  @Resource private TimerService timers;

  @Resource(lookup = ManagedThreads.PLATFORM)
  private ManagedThreadFactory platformThreads;

  @Resource(lookup = ManagedThreads.VIRTUAL)
  private ManagedThreadFactory virtualThreads;

  private final ExecutorService pool =
      Executors.newCachedThreadPool(work -> platformThreads.newThread(work));
  private final Map<String, List<PeriodicTaskRunner>> runnersByTimer = new ConcurrentHashMap<>();
  private final List<Thread> loopThreads = new ArrayList<>();
  private List<PeriodicTaskRunner> runners = List.of();

  @PostConstruct
  void start() {
    runners =
        Stream.concat(tasks.stream(), taskLists.stream().flatMap(List::stream))
            .map(task -> new PeriodicTaskRunner(task, time))
            .toList();
    for (PeriodicTaskRunner runner : runners) {
      runner.statuses.forEach(scheduledSteps::fire);
      switch (runner.task.trigger) {
        case TIMER -> addToTimer(runner);
        case VIRTUAL_THREAD -> loopThreads.add(runner.startLoop(virtualThreads));
        case PLATFORM_THREAD -> loopThreads.add(runner.startLoop(platformThreads));
      }
    }
    runnersByTimer.forEach((name, group) -> {
      PeriodicTask task = group.getFirst().task;
      long intervalMillis = task.interval.toMillis();
      timers.createIntervalTimer(
          task.runsAtStartup ? 0 : intervalMillis, intervalMillis, new TimerConfig(name, false));
    });
  }

  /**
   * Tasks with the same schedule share a timer, because its call costs more than most tasks. The
   * key is a string, because the container serializes any other timer info on each call.
   */
  private void addToTimer(PeriodicTaskRunner runner) {
    String timerName = runner.task.interval + (runner.task.runsAtStartup ? " from startup" : "");
    runnersByTimer.computeIfAbsent(timerName, _ -> new ArrayList<>()).add(runner);
  }

  @Timeout
  void submitTasks(Timer timer) {
    runnersByTimer
        .getOrDefault((String) timer.getInfo(), List.of())
        .forEach(runner -> runner.submit(pool));
  }

  @PreDestroy
  void stop() {
    runners.forEach(PeriodicTaskRunner::stop);
    loopThreads.forEach(Thread::interrupt);
    pool.shutdown();
    try {
      pool.awaitTermination(STOP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    pool.shutdownNow();
    runners.forEach(PeriodicTaskRunner::runStopAction);
  }
}
