package org.failoverdashboard.bench;

import java.nio.file.Path;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.StateDirectory;

/** The startup step that benchmarks share. */
public final class BenchSetup {
  private BenchSetup() {}

  /** Returns an empty state directory, which stays locked until this process exits. */
  public static Path directory(CommandContext context, String name, String processName) {
    Path stateDirectory = StateDirectory.of(context.repository(), name);
    StateDirectory.lockAndClear(stateDirectory, processName);
    return stateDirectory;
  }
}
