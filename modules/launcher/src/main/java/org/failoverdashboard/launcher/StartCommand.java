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
import org.failoverdashboard.launcher.backup.ControlDatabaseUpgrade;
import org.failoverdashboard.regions.api.secrets.SecretTools;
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
  private static final String HOST = "FAILOVER_DB_HOST";
  private static final String KEY = "FAILOVER_SECRET_KEY";

  /** Set when systemd logs the output (systemd.exec(5)), so passwords must not be printed. */
  private static final String JOURNAL = "JOURNAL_STREAM";

  @Option(
      names = "--leave-unreadable",
      paramLabel = "on|off",
      description = "Start even if the key of the stored passwords is lost.")
  OnOff leaveUnreadable = OnOff.OFF;

  @Mixin DataOption dataOption = new DataOption();

  @Override
  public void run(CommandContext commandContext) {
    commandContext.check();
    Path data = dataOption.resolve(commandContext);
    DashboardServerSettings settings = settings(data, commandContext);
    StateDirectory.lock(
        data, "Failover Dashboard", () -> DashboardServer.checkPrerequisites(settings));
    commandContext.warnOfAddresses();
    ControlDatabaseUpgrade.run(settings, commandContext, BinaryCache.of(ProcessUser.detect()));
    DashboardServer dashboardServer = DashboardServer.start(settings, commandContext.time());
    ShutdownHook.register("stop-program", dashboardServer::close);
    checkControlDatabase(settings, commandContext, leaveUnreadable == OnOff.ON);
    CliConsole console = commandContext.console();
    boolean ready =
        console.stepWithResult("Starting Failover Dashboard", dashboardServer::awaitUsable);
    if (ready) {
      OutdatedControlDatabase.confirmUpgrade(settings);
    } else if (LibertyServer.nonLocalAddressWarning("http", settings.environment()).isEmpty()) {
      String refused = dashboardServer.liberty().controlDatabaseError();
      console.print(
          refused.isEmpty()
              ? "The control database or Redis is not available yet. Startup continues."
                  + " Run ./failover status for details."
              : refused
                  + "\nRetrying every few seconds. Users cannot sign in until this succeeds.");
    }
    boolean logged = commandContext.variables().containsKey(JOURNAL);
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
                commandContext.https(),
                logged ? "in secrets.properties" : dashboardServer.adminPassword(),
                commandContext.https(),
                logged ? "as set in FAILOVER_METRICS_PASSWORD" : dashboardServer.metricsPassword(),
                real(data),
                dataOption.directory != null ? " --data " + real(data) : ""));
    EmbeddedServerException ended = dashboardServer.liberty().awaitEnd();
    if (!ShutdownHook.hasBegun()) {
      throw ended;
    }
    ShutdownHook.await();
  }

  /** Resolves symbolic links, so that the user backs up the data and not a link. */
  private static Path real(Path data) {
    try {
      return data.toRealPath();
    } catch (IOException e) {
      return data;
    }
  }

  /** Checks the schema version and the key, if the control database is already available. */
  private static void checkControlDatabase(
      DashboardServerSettings settings, CommandContext commandContext, boolean leaving) {
    Map<String, String> told = settings.environment();
    try (ControlDatabaseHandle control =
        ControlDatabaseHandle.open(settings, commandContext.time())) {
      rejectNewerSchema(
          control.dataSource(), told.getOrDefault(HOST, settings.directory().toString()));
      // Skipped for a generated key: after a restore without the old key, users re-enter the
      // passwords.
      if (!leaving && (told.containsKey(KEY) || told.containsKey(HOST))) {
        InstallationSecrets secrets = InstallationSecrets.in(settings.directory());
        rejectWrongKey(
            control.dataSource(),
            SecretTools.cipher(
                told.getOrDefault(KEY, secrets.secretKey()),
                told.getOrDefault(KEY + "_PREVIOUS", secrets.previousKey())));
      }
    } catch (FlywayException | SQLException away) {
      // The dashboard waits for the control database and checks it then.
    }
  }

  /** Rejects a schema that a newer release has migrated. */
  static void rejectNewerSchema(DataSource control, String where) {
    Flyway tables = Flyway.configure().dataSource(control).load();
    if (Stream.of(tables.info().all())
        .anyMatch(one -> one.getState() == MigrationState.FUTURE_SUCCESS)) {
      throw new LauncherException(
          "A newer release wrote the data in %s. Nothing was changed. Start that release, or restore an earlier backup into a new directory."
              .formatted(where));
    }
  }

  /**
   * Rejects a key with which no node could be monitored. One usable password is enough, so that a
   * few passwords under an old key do not prevent startup.
   */
  static void rejectWrongKey(DataSource control, SecretCipher secretCipher) throws SQLException {
    boolean any = false;
    try (Connection connection = control.getConnection();
        Statement statement = connection.createStatement();
        ResultSet node = statement.executeQuery("select id, password_encrypted from node")) {
      while (node.next()) {
        any = true;
        byte[] sealed = node.getBytes(2);
        if (sealed == null || decrypts(secretCipher, node.getObject(1, UUID.class), sealed)) {
          return;
        }
      }
    }
    if (any) {
      throw new LauncherException(
          "None of the passwords in the control database can be decrypted with this %s. Nothing was changed. Use the key of the other instances, or the previous key. If the key is lost, start with --leave-unreadable on and enter the passwords again."
              .formatted(KEY));
    }
  }

  private static boolean decrypts(SecretCipher secretCipher, UUID node, byte[] sealed) {
    try {
      return !secretCipher.decrypt(node, sealed).isEmpty();
    } catch (MissingSecretException another) {
      return false;
    }
  }

  /** Returns the server settings for a data directory. */
  public static DashboardServerSettings settings(Path data, CommandContext commandContext) {
    return new DashboardServerSettings(
        commandContext.repository(),
        data,
        commandContext.httpPort(),
        commandContext.httpsPort(),
        commandContext.serverVariables(),
        true);
  }
}
