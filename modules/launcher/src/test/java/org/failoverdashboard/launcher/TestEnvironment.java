package org.failoverdashboard.launcher;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;

/** What a command finds around itself in a test. */
public final class TestEnvironment {
  private TestEnvironment() {}

  public static CommandContext here() {
    return with(Map.of());
  }

  public static CommandContext with(Map<String, String> variables) {
    return with(variables, System.out);
  }

  public static CommandContext with(Map<String, String> variables, PrintStream out) {
    Time time = new SystemTime();
    return new CommandContext(
        Path.of("../..").toAbsolutePath(), variables, time, new CliConsole(out, time));
  }
}
