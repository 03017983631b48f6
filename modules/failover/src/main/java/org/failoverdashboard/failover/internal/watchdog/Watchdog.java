package org.failoverdashboard.failover.internal.watchdog;

import com.sun.management.HotSpotDiagnosticMXBean;
import jakarta.inject.Inject;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.ExitCodes;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.tasks.PeriodicTaskRunner;
import org.failoverdashboard.common.threads.LoopProgress;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.InstanceProgress;
import org.failoverdashboard.failover.internal.FailoverLifecycle;
import org.failoverdashboard.failover.internal.instances.InstanceHeartbeat;
import org.failoverdashboard.monitoring.api.ProbeProgress;
import org.jspecify.annotations.Nullable;

/** Takes this instance out of service and ends its process when probing or supervision stops. */
@SingletonBean
final class Watchdog implements InstanceProgress {
  private static final Logger LOG = System.getLogger(Watchdog.class.getName());
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Time for load balancers to react, and for the report and the thread dump. */
  private static final Duration EXIT_DELAY = Duration.ofSeconds(7);

  private final ProbeProgress probes;
  private final FailoverLifecycle failover;
  private final ControlDatabase database;
  private final InstanceHeartbeat heartbeat;
  private final Path threadDumpFile;
  private final Time time;
  private final StallDetector probeDetector = new StallDetector();
  private final StallDetector supervisionDetector = new StallDetector();
  private final AtomicBoolean virtualThreadRan = new AtomicBoolean();
  private volatile @Nullable String stallReason;

  @Inject
  Watchdog(
      ProbeProgress probes,
      FailoverLifecycle failover,
      ControlDatabase database,
      InstanceHeartbeat heartbeat,
      @Setting.Value(Setting.OUTPUT_DIRECTORY) String outputDirectory,
      Time time) {
    this.probes = probes;
    this.failover = failover;
    this.database = database;
    this.heartbeat = heartbeat;
    this.threadDumpFile = Path.of(outputDirectory, "logs", "stalled-threads.txt").toAbsolutePath();
    this.time = time;
  }

  /** Returns the threads to interrupt at shutdown. */
  List<Thread> start(ThreadFactory platformThreads) {
    // Prepared now, because class loading may be blocked later. Each action may hang, so each has
    // its own thread.
    Thread[] actionThreads =
        Stream.<Runnable>of(this::exit, failover::resign, this::dumpThreads, this::reportStall)
            .map(platformThreads::newThread)
            .toArray(Thread[]::new);
    PeriodicTask canary =
        new PeriodicTask(
            "watchdog-canary", CHECK_INTERVAL.dividedBy(2), () -> virtualThreadRan.set(true));
    PeriodicTask watchdog =
        new PeriodicTask("watchdog", CHECK_INTERVAL, () -> checkForStall(actionThreads));
    return List.of(
        new PeriodicTaskRunner(canary.atStartup(), time).startLoop(Thread.ofVirtual().factory()),
        new PeriodicTaskRunner(watchdog, time).startLoop(platformThreads));
  }

  @Override
  public boolean isStalled() {
    return stallReason != null;
  }

  private void checkForStall(Thread[] actionThreads) {
    if (isStalled()) {
      return;
    }
    // A virtual thread's timeout does not expire while the scheduler is blocked.
    boolean timeoutsExpire = virtualThreadRan.getAndSet(false);
    Predicate<LoopProgress> isWaiting = loop -> timeoutsExpire && loop.isInBoundedWait();
    // During an outage, supervisors may queue for the control database.
    boolean databaseOutage = database.status().state() != ControlDatabase.State.READY;
    stallReason =
        probeDetector
            .findStalledThread(probes.loops(), isWaiting)
            .map(thread -> "probing stopped in thread " + thread.getName())
            .or(() ->
                supervisionDetector
                    .findStalledThread(
                        failover.supervisorProgress(),
                        loop -> databaseOutage || isWaiting.test(loop))
                    .map(thread -> "supervision stopped in thread " + thread.getName()))
            .orElse(null);
    if (isStalled()) {
      for (Thread actionThread : actionThreads) {
        actionThread.start();
      }
    }
  }

  private void reportStall() {
    LOG.log(
        Level.ERROR,
        "This instance exits for a restart, because {0}. Report this defect with the file {1}.",
        stallReason,
        threadDumpFile);
    try {
      heartbeat.reportStall(Objects.requireNonNull(stallReason));
    } catch (SQLException failure) {
      LOG.log(Level.WARNING, "Cannot report the stall to the other instances", failure);
    }
  }

  private void dumpThreads() {
    try {
      Files.deleteIfExists(threadDumpFile);
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
          .dumpThreads(
              threadDumpFile.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
    } catch (IOException failure) {
      LOG.log(Level.WARNING, "Cannot write the thread dump", failure);
    }
  }

  /** An orderly shutdown would wait for the stalled threads. */
  private void exit() {
    try {
      time.sleep(EXIT_DELAY);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    Runtime.getRuntime().halt(ExitCodes.STALLED);
  }
}
