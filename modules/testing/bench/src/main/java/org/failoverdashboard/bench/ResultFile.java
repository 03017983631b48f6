package org.failoverdashboard.bench;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/** A benchmark's result as JSON. */
public final class ResultFile {
  private ResultFile() {}

  /** Writes {@code target/bench/NAME.json} and returns its path. */
  public static Path write(CommandContext context, String name, Object result) {
    Path resultFile = context.repository().resolve("target/bench/" + name + ".json");
    write(resultFile, result);
    return resultFile;
  }

  /** Writes the result, and prints its table and the path. */
  public static void report(CommandContext context, String name, Object result, String table) {
    context.console().print(table + "\nWritten to " + write(context, name, result));
  }

  public static void write(Path resultFile, Object result) {
    try {
      Files.createDirectories(resultFile.toAbsolutePath().getParent());
      new JsonMapper().writerWithDefaultPrettyPrinter().writeValue(resultFile.toFile(), result);
    } catch (IOException e) {
      throw new LauncherException("Cannot write " + resultFile + ": " + e.getMessage(), e);
    }
  }
}
