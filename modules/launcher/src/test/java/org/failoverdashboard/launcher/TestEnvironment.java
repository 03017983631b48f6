package org.failoverdashboard.launcher;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.failoverdashboard.client.Cli;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import picocli.CommandLine.Command;

/** What a command finds around itself in a test. */
public final class TestEnvironment {
  private TestEnvironment() {}

  public static CommandContext defaultContext() {
    return contextWith(Map.of());
  }

  public static CommandContext contextWith(Map<String, String> variables) {
    return contextWith(variables, System.out);
  }

  public static CommandContext contextWith(Map<String, String> variables, PrintStream out) {
    Time time = new SystemTime();
    return new CommandContext(
        Path.of("../..").toAbsolutePath(), variables, time, new CliConsole(out, time));
  }

  /** Parses the arguments as the launcher does, and runs the command. */
  public static void run(
      Class<? extends LauncherCommand> type, List<String> arguments, CommandContext context) {
    String[] commandLine =
        Stream.concat(Stream.of(type.getAnnotation(Command.class).name()), arguments.stream())
            .toArray(String[]::new);
    Cli.parser(List.of(type))
        .parseArgs(commandLine)
        .asCommandLineList()
        .getLast()
        .<LauncherCommand>getCommand()
        .run(context);
  }
}
