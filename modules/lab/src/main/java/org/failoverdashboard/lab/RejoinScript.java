package org.failoverdashboard.lab;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Provides the rejoin command that turns a former lab primary into a standby by a copy. It serves
 * the bundled PostgreSQL, which lacks the programs that {@link LabHosts} need.
 */
public final class RejoinScript {
  static final String FILE_NAME = "rejoin.sh";

  private RejoinScript() {}

  /**
   * Puts the script beside the lab's control file.
   *
   * @param directory of the control file
   * @param workingDirectory of the process that will run the command, below {@code directory}
   * @return for {@code FAILOVER_REJOIN_COMMAND}; relative, so that no path with a space is in it
   */
  public static String install(Path directory, Path workingDirectory) {
    try (InputStream script = RejoinScript.class.getResourceAsStream(FILE_NAME)) {
      if (script == null) {
        throw new IllegalStateException(FILE_NAME + " is not on the class path");
      }
      Path scriptPath = directory.resolve(FILE_NAME);
      Files.copy(script, scriptPath, StandardCopyOption.REPLACE_EXISTING);
      return "bash "
          + workingDirectory.relativize(scriptPath)
          + " {cluster} {node} {primary} {mode}";
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + directory.resolve(FILE_NAME), e);
    }
  }

  /** Returns a value for {@code FAILOVER_RESTART_COMMAND} that uses the installed script. */
  public static String restartCommand(Path directory, Path workingDirectory) {
    return "/usr/bin/env bash "
        + workingDirectory.relativize(directory.resolve(FILE_NAME))
        + " {cluster} {node} - restart";
  }
}
