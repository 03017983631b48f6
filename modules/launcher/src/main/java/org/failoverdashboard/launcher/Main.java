package org.failoverdashboard.launcher;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.failoverdashboard.embedded.EmbeddedServerException;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.launcher.add.Add;
import org.failoverdashboard.launcher.backup.Backup;
import org.failoverdashboard.launcher.backup.Restore;
import org.failoverdashboard.launcher.kubernetes.Services;

/** Runs one command of {@code ./failover}. */
public final class Main {
  /** Limits Flyway's output. The reference keeps the logger from being garbage collected. */
  private static final Logger TABLES = Logger.getLogger("org.flywaydb");

  /** Commands that work without read access to the installation's settings files. */
  private static final Set<String> ANYBODYS = Set.of("add", "demo", "lab", "status");

  private Main() {}

  public static void main(String[] arguments) {
    carryOut(Main::run, arguments);
  }

  /** Runs a command and exits the JVM. A failure prints a message and exits with status 1. */
  public static void carryOut(BiConsumer<List<String>, Environment> command, String... arguments) {
    TABLES.setLevel(Level.WARNING);
    boolean anybodys = arguments.length > 0 && ANYBODYS.contains(arguments[0]);
    try {
      List<String> given = List.of(arguments);
      command.accept(given, Environment.ofProcess(given, anybodys));
    } catch (LauncherException | EmbeddedServerException | LabException | UncheckedIOException e) {
      System.err.println(Sentence.of(e));
      System.exit(1);
    }
    System.exit(0);
  }

  private static void run(List<String> arguments, Environment environment) {
    if (arguments.isEmpty()) {
      throw new LauncherException("No command given. Run ./failover help to list the commands.");
    }
    List<String> rest = arguments.subList(1, arguments.size());
    switch (arguments.getFirst()) {
      case "demo" -> Demo.run(rest, environment);
      case "lab" -> LabCommand.run(rest, environment);
      case "start" -> Start.run(rest, environment);
      case "serve" -> Serve.run(rest, environment);
      case "add" -> Add.run(rest, environment);
      case "status" -> Status.run(environment);
      case "backup" -> Backup.run(rest, environment);
      case "restore" -> Restore.run(rest, environment);
      case "rotate-key" -> RotateKey.run(rest, environment);
      case "services" -> Services.run(rest, environment);
      case "verify-history" -> VerifyHistory.run(rest, environment);
      default ->
          throw new LauncherException(
              "Unknown command '"
                  + arguments.getFirst()
                  + "'. Run ./failover help to list the commands.");
    }
  }
}
