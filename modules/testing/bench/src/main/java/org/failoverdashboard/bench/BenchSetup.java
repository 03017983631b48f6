package org.failoverdashboard.bench;

import java.nio.file.Path;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.ShutdownHook;
import org.failoverdashboard.launcher.StateDirectory;

/** The startup steps that benchmarks share. */
public final class BenchSetup {
  private BenchSetup() {}

  /** Returns an empty state directory, which stays locked until this process exits. */
  public static Path directory(CommandContext context, String name, String processName) {
    Path stateDirectory = StateDirectory.of(context.repository(), name);
    StateDirectory.lockAndClear(stateDirectory, processName);
    return stateDirectory;
  }

  /** Starts the checkout's Failover Dashboard in the background, until this process exits. */
  public static LabDashboard dashboard(CommandContext context, Path checkout, Path stateDirectory) {
    var options = LabDashboard.Options.onFreePorts(checkout, stateDirectory, context.variables());
    LabDashboard dashboard = LabDashboard.starting(options, context.time());
    ShutdownHook.register("end-bench", dashboard::close);
    return dashboard;
  }
}
