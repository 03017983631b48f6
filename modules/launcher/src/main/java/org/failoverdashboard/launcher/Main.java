package org.failoverdashboard.launcher;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.failoverdashboard.client.Cli;
import org.failoverdashboard.client.ClientCommand;
import org.failoverdashboard.client.ClientEnvironment;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.Terminal;
import org.failoverdashboard.client.commands.ClientCommands;
import org.failoverdashboard.embedded.EmbeddedServerException;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.launcher.add.AddCommand;
import org.failoverdashboard.launcher.backup.BackupCommand;
import org.failoverdashboard.launcher.backup.RestoreCommand;
import org.failoverdashboard.launcher.group.GroupCommand;
import org.failoverdashboard.launcher.kubernetes.ServicesCommand;
import picocli.CommandLine.Model.CommandSpec;

/** Runs one command of {@code ./failover}. */
public final class Main {
  static final List<Class<?>> COMMANDS =
      Stream.concat(
              ClientCommands.ALL_COMMANDS.stream(),
              Stream.<Class<?>>of(
                  AddCommand.class,
                  StartCommand.class,
                  GroupCommand.class,
                  EmergencyFailoverCommand.class,
                  ServeCommand.class,
                  ServicesCommand.class,
                  PasswordsCommand.class,
                  BackupCommand.class,
                  RestoreCommand.class,
                  VerifyHistoryCommand.class,
                  RotateKeyCommand.class,
                  DemoCommand.class,
                  LabCommand.class))
          .toList();

  /** Limits Flyway's output. The reference keeps the logger from being garbage collected. */
  private static final Logger FLYWAY_LOG = Logger.getLogger("org.flywaydb");

  private Main() {}

  public static void main(String[] arguments) {
    Terminal terminal = Terminal.ofProcess();
    exitAfter(() ->
        Cli.run(COMMANDS, List.of(arguments), terminal, command -> execute(command, terminal)));
  }

  /** Runs a tool that parses its own arguments, and exits the JVM. */
  public static void runAndExit(
      BiConsumer<List<String>, CommandContext> tool, String... arguments) {
    exitAfter(() -> {
      tool.accept(List.of(arguments), CommandContext.ofProcess());
      return ExitStatus.OK.code();
    });
  }

  private static void exitAfter(IntSupplier command) {
    FLYWAY_LOG.setLevel(Level.WARNING);
    try {
      System.exit(command.getAsInt());
    } catch (LauncherException
        | EmbeddedServerException
        | GroupException
        | LabException
        | UncheckedIOException e) {
      System.err.println(Terminal.escape(CliErrorFormatter.format(e)));
      System.exit(ExitStatus.FAILED.code());
    }
  }

  private static int execute(CommandSpec command, Terminal terminal) {
    Path dataDir = command.commandLine().getParseResult().matchedOptionValue("--data", null);
    if (command.userObject() instanceof LauncherCommand launcherCommand) {
      launcherCommand.run(CommandContext.ofProcess(dataDir, launcherCommand.isUnprivileged()));
      return ExitStatus.OK.code();
    }
    CommandContext context = CommandContext.ofProcess(dataDir, true);
    return ((ClientCommand) command.userObject())
        .execute(
            new ClientEnvironment(
                context.variables(),
                context.http(),
                () -> adminPassword(context, dataDir == null),
                terminal,
                context.time()));
  }

  /** Finds the password of the local instance, or else of the demo. */
  private static Optional<String> adminPassword(CommandContext context, boolean includeDemo) {
    return Optional.ofNullable(context.variables().get("FAILOVER_ADMIN_PASSWORD"))
        .filter(password -> !password.isBlank())
        .or(() -> adminPasswordIn(new DataOption().resolve(context)))
        .or(() -> includeDemo ? adminPasswordIn(DemoDirectory.of(context)) : Optional.empty());
  }

  private static Optional<String> adminPasswordIn(Path directory) {
    return Optional.of(directory)
        .filter(InstallationSecrets::existIn)
        .map(InstallationSecrets::in)
        .map(InstallationSecrets::adminPassword);
  }
}
