package org.failoverdashboard.launcher;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.failoverdashboard.embedded.EmbeddedServerException;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.launcher.add.AddCommand;
import org.failoverdashboard.launcher.backup.BackupCommand;
import org.failoverdashboard.launcher.backup.RestoreCommand;
import org.failoverdashboard.launcher.kubernetes.KubernetesServiceController;

/** Runs one command of {@code ./failover}. */
public final class Main {
  /** Limits Flyway's output. The reference keeps the logger from being garbage collected. */
  private static final Logger FLYWAY_LOG = Logger.getLogger("org.flywaydb");

  /** Commands that work without read access to the installation's settings files. */
  private static final Set<String> UNPRIVILEGED_COMMANDS = Set.of("add", "demo", "lab", "status");

  private Main() {}

  public static void main(String[] arguments) {
    runAndExit(Main::run, arguments);
  }

  /** Runs a command and exits the JVM. A failure prints a message and exits with status 1. */
  public static void runAndExit(
      BiConsumer<List<String>, CommandContext> command, String... arguments) {
    FLYWAY_LOG.setLevel(Level.WARNING);
    boolean anybodys = arguments.length > 0 && UNPRIVILEGED_COMMANDS.contains(arguments[0]);
    try {
      List<String> given = List.of(arguments);
      command.accept(given, CommandContext.ofProcess(given, anybodys));
    } catch (LauncherException | EmbeddedServerException | LabException | UncheckedIOException e) {
      System.err.println(CliErrorFormatter.of(e));
      System.exit(1);
    }
    System.exit(0);
  }

  private static void run(List<String> arguments, CommandContext commandContext) {
    if (arguments.isEmpty()) {
      throw new LauncherException("No command given. Run ./failover help to list the commands.");
    }
    List<String> rest = arguments.subList(1, arguments.size());
    switch (arguments.getFirst()) {
      case "demo" -> DemoCommand.run(rest, commandContext);
      case "lab" -> LabCommand.run(rest, commandContext);
      case "start" -> StartCommand.run(rest, commandContext);
      case "serve" -> ServeCommand.run(rest, commandContext);
      case "add" -> AddCommand.run(rest, commandContext);
      case "status" -> StatusCommand.run(commandContext);
      case "backup" -> BackupCommand.run(rest, commandContext);
      case "restore" -> RestoreCommand.run(rest, commandContext);
      case "rotate-key" -> RotateKeyCommand.run(rest, commandContext);
      case "services" -> KubernetesServiceController.run(rest, commandContext);
      case "verify-history" -> VerifyHistoryCommand.run(rest, commandContext);
      default ->
          throw new LauncherException(
              "Unknown command '"
                  + arguments.getFirst()
                  + "'. Run ./failover help to list the commands.");
    }
  }
}
