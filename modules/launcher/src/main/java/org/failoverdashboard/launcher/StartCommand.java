package org.failoverdashboard.launcher;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.failoverdashboard.client.OnOff;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.ControlDatabaseHandle;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.EmbeddedServerException;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.embedded.OutdatedControlDatabase;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.launcher.backup.ControlDatabaseUpgrade;
import org.failoverdashboard.regions.standalone.SecretTools;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.MigrationState;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code ./failover start}, which runs the dashboard with its embedded dependencies. */
@Command(
    name = "start",
    description = {
      "Run Failover Dashboard for your own clusters.",
      "It includes a control database and Redis, unless you set FAILOVER_DB_HOST or FAILOVER_REDIS_URL.",
      "The ports are FAILOVER_HTTP_PORT (9080) and FAILOVER_HTTPS_PORT (9443)."
    })
public final class StartCommand implements LauncherCommand {
  private static final String DB_HOST_VARIABLE = "FAILOVER_DB_HOST";
  private static final String KEY_VARIABLE = "FAILOVER_SECRET_KEY";

  /** Set when systemd runs the service (systemd.exec(5)), whose secrets need sudo. */
  private static final String JOURNAL_VARIABLE = "JOURNAL_STREAM";

  @Option(
      names = "--leave-unreadable",
      paramLabel = "on|off",
      description = "Start even if the key of the stored passwords is lost.")
  OnOff leaveUnreadable = OnOff.OFF;

  @Mixin DataOption dataOption = new DataOption();

  @Override
  public void run(CommandContext commandContext) {
    commandContext.validateSettings();
    Path dataDir = dataOption.resolve(commandContext);
    DashboardServerSettings settings = settings(dataDir, commandContext);
    StateDirectory.lock(
        dataDir, "Failover Dashboard", () -> DashboardServer.checkPrerequisites(settings));
    serve(commandContext);
  }

  /** Runs the installation in a data directory that this process has already checked and locked. */
  public static void runLocked(DataOption dataOption, CommandContext commandContext) {
    StartCommand command = new StartCommand();
    command.dataOption = dataOption;
    command.serve(commandContext);
  }

  private void serve(CommandContext commandContext) {
    Path dataDir = dataOption.resolve(commandContext);
    DashboardServerSettings settings = settings(dataDir, commandContext);
    commandContext.warnAboutListenAddresses();
    boolean isMember = GroupFiles.in(dataDir).exists();
    DashboardServer dashboardServer =
        isMember
            ? new MemberInstance(settings, commandContext).start()
            : startAlone(settings, commandContext);
    checkControlDatabase(settings, commandContext, leaveUnreadable == OnOff.ON);
    try {
      reportStartup(dashboardServer, settings, commandContext);
      if (!isMember) {
        throw dashboardServer.liberty().awaitEnd();
      }
    } catch (EmbeddedServerException failure) {
      if (!ShutdownHook.isShuttingDown()) {
        if (!isMember) {
          throw failure;
        }
        // The group still needs this member's vote and data, and the member restarts Liberty.
        commandContext.console().print("WARNING: " + failure.getMessage());
      }
    }
    ShutdownHook.await();
  }

  private void reportStartup(
      DashboardServer dashboardServer,
      DashboardServerSettings settings,
      CommandContext commandContext) {
    Path dataDir = dataOption.resolve(commandContext);
    CliConsole console = commandContext.console();
    boolean ready =
        console.stepWithResult("Starting Failover Dashboard", dashboardServer::awaitUsable);
    if (ready) {
      OutdatedControlDatabase.confirmUpgrade(settings);
    } else if (LibertyServer.nonLocalAddressWarning("http", settings.environment()).isEmpty()) {
      String databaseError = dashboardServer.liberty().controlDatabaseError();
      console.print(
          databaseError.isEmpty()
              ? "The control database or Redis is not available yet. Startup continues."
                  + " Run ./failover status for details."
              : databaseError
                  + "\nRetrying every few seconds. Users cannot sign in until this succeeds.");
    }
    String dataArgument = dataOption.directory != null ? " --data " + resolveRealPath(dataDir) : "";
    // Any output other than a terminal is a log.
    String passwordsHint =
        commandContext.variables().containsKey(JOURNAL_VARIABLE)
            ? "from sudo failover passwords"
            : "from ./failover passwords" + dataArgument;
    console.print(
        """

        Failover Dashboard %s:
          %s   (over TLS: %s)
          user admin, password %s
          for Prometheus: %s/metrics, user metrics, password %s

        Data and generated secrets are in %s: back it up.
        Add a cluster in another terminal: ./failover setup HOST%s. Ctrl-C stops Failover Dashboard.
        """
            .formatted(
                ready ? "is ready" : "runs",
                dashboardServer.uri(),
                commandContext.httpsUri(),
                console.isTerminal() ? dashboardServer.adminPassword() : passwordsHint,
                commandContext.httpsUri(),
                console.isTerminal() ? dashboardServer.metricsPassword() : passwordsHint,
                resolveRealPath(dataDir),
                dataArgument));
  }

  private static DashboardServer startAlone(
      DashboardServerSettings settings, CommandContext commandContext) {
    ControlDatabaseUpgrade.run(settings, commandContext, BinaryCache.of(ProcessUser.detect()));
    DashboardServer server = DashboardServer.start(settings, commandContext.time());
    ShutdownHook.register("stop-program", server::close);
    server.restartServersOnExit(message -> commandContext.console().print("WARNING: " + message));
    return server;
  }

  /** Resolves symbolic links, so that the user backs up the data and not a link. */
  private static Path resolveRealPath(Path dataDir) {
    try {
      return dataDir.toRealPath();
    } catch (IOException e) {
      return dataDir;
    }
  }

  /** Checks the schema version and the key, if the control database is already available. */
  private static void checkControlDatabase(
      DashboardServerSettings settings, CommandContext commandContext, boolean skipUnreadable) {
    Map<String, String> environment = settings.environment();
    try (ControlDatabaseHandle control = commandContext.openControlDatabase(settings.directory())) {
      rejectNewerSchema(
          control.dataSource(),
          environment.getOrDefault(DB_HOST_VARIABLE, settings.directory().toString()));
      // Skipped for a generated key: after a restore without the old key, users re-enter the
      // passwords.
      if (!skipUnreadable
          && (environment.containsKey(KEY_VARIABLE) || environment.containsKey(DB_HOST_VARIABLE))) {
        InstallationSecrets secrets = InstallationSecrets.in(settings.directory());
        rejectWrongKey(
            control.dataSource(),
            SecretTools.cipher(
                environment.getOrDefault(KEY_VARIABLE, secrets.secretKey()),
                environment.getOrDefault(KEY_VARIABLE + "_PREVIOUS", secrets.previousKey())));
      }
    } catch (FlywayException | GroupException | SQLException connectFailure) {
      // The dashboard waits for the control database and checks it then.
    }
  }

  /** Rejects a schema that a newer release has migrated. */
  static void rejectNewerSchema(DataSource controlDatabase, String location) {
    Flyway flyway = Flyway.configure().dataSource(controlDatabase).load();
    if (Stream.of(flyway.info().all())
        .anyMatch(migration -> migration.getState() == MigrationState.FUTURE_SUCCESS)) {
      throw new LauncherException(
          "A newer release wrote the data in %s. Nothing was changed. Start that release, or restore an earlier backup into a new directory."
              .formatted(location));
    }
  }

  /**
   * Rejects a key with which no node could be monitored. One usable password is enough, so that a
   * few passwords under an old key do not prevent startup.
   */
  static void rejectWrongKey(DataSource controlDatabase, SecretCipher secretCipher)
      throws SQLException {
    boolean hasPasswords = false;
    try (Connection connection = controlDatabase.getConnection();
        Statement statement = connection.createStatement();
        ResultSet node = statement.executeQuery("select id, password_encrypted from node")) {
      while (node.next()) {
        hasPasswords = true;
        byte[] ciphertext = node.getBytes(2);
        if (ciphertext == null
            || canDecrypt(secretCipher, node.getObject(1, UUID.class), ciphertext)) {
          return;
        }
      }
    }
    if (hasPasswords) {
      throw new LauncherException(
          "None of the passwords in the control database can be decrypted with this %s. Nothing was changed. Use the key of the other instances, or the previous key. If the key is lost, start with --leave-unreadable on and enter the passwords again."
              .formatted(KEY_VARIABLE));
    }
  }

  private static boolean canDecrypt(SecretCipher secretCipher, UUID node, byte[] ciphertext) {
    try {
      return !secretCipher.decrypt(node, ciphertext).isEmpty();
    } catch (MissingSecretException wrongKey) {
      return false;
    }
  }

  /** Returns the server settings for a data directory. */
  public static DashboardServerSettings settings(Path dataDir, CommandContext commandContext) {
    return new DashboardServerSettings(
        commandContext.repository(),
        dataDir,
        commandContext.httpPort(),
        commandContext.httpsPort(),
        commandContext.serverVariables(),
        true);
  }
}
