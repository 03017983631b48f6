package org.failoverdashboard.simulation.world;

import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.failoverdashboard.simulation.instance.InstanceEnvironment;
import org.failoverdashboard.simulation.instance.SimulatedInstance;
import org.failoverdashboard.simulation.kernel.Scheduler;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;
import org.jspecify.annotations.Nullable;

/** The host of a simulated instance, on which it can crash and restart. */
public final class InstanceHost {
  private final String host;
  private final Scheduler scheduler;
  private final Supplier<InstanceEnvironment> environment;
  private final BiConsumer<String, Throwable> failureHandler;
  private @Nullable SimulatedInstance simulatedInstance;
  private int runCount;

  InstanceHost(
      String host,
      Scheduler scheduler,
      Supplier<InstanceEnvironment> environment,
      BiConsumer<String, Throwable> failureHandler) {
    this.host = host;
    this.scheduler = scheduler;
    this.environment = environment;
    this.failureHandler = failureHandler;
  }

  public String host() {
    return host;
  }

  /** The run of Failover Dashboard there; the last one when it has crashed. */
  public SimulatedInstance instance() {
    SimulatedInstance now = simulatedInstance;
    if (now == null) {
      throw new IllegalStateException(host + " was never started");
    }
    return now;
  }

  public SimulatedProcess process() {
    return instance().process();
  }

  public boolean running() {
    return simulatedInstance != null && !process().dead();
  }

  public boolean leading() {
    return running() && instance().leading();
  }

  public void start() {
    if (running()) {
      return;
    }
    SimulatedProcess process = new SimulatedProcess(host, scheduler, failureHandler);
    simulatedInstance = new SimulatedInstance(process, ++runCount, environment.get());
    simulatedInstance.start();
  }

  public void crash() {
    if (running()) {
      process().kill();
    }
  }

  void close() {
    if (simulatedInstance != null) {
      process().close();
    }
  }
}
