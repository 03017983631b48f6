package org.failoverdashboard.launcher;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.ControlServer;
import org.failoverdashboard.embedded.EarlierControl;
import org.failoverdashboard.embedded.EmbeddedServerException;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.embedded.Program;
import org.failoverdashboard.embedded.ProgramSecrets;
import org.failoverdashboard.embedded.ProgramSettings;
import org.failoverdashboard.embedded.RunAs;
import org.failoverdashboard.launcher.backup.ControlUpgrade;
import org.failoverdashboard.regions.api.secrets.MissingSecretException;
import org.failoverdashboard.regions.api.secrets.Sealer;
import org.failoverdashboard.regions.api.secrets.SecretTools;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.MigrationState;

/** Implements {@code ./failover start}, which runs the dashboard with its embedded dependencies. */
public final class Start {
  private static final String HOST = "FAILOVER_DB_HOST";
  private static final String KEY = "FAILOVER_SECRET_KEY";

  /** Set when systemd logs the output (systemd.exec(5)), so passwords must not be printed. */
  private static final String JOURNAL = "JOURNAL_STREAM";

  private Start() {}

  static void run(List<String> arguments, Environment environment) {
    Arguments parsed = Arguments.parse(arguments, Set.of("data", RotateKey.LEAVING));
    if (!parsed.words().isEmpty()) {
      throw new LauncherException("Usage: ./failover start [--data DIR] [--leave-unreadable on]");
    }
    environment.check();
    Path data = dataDirectory(parsed, environment);
    ProgramSettings settings = settings(data, environment);
    StateDirectory.take(data, "Failover Dashboard", () -> Program.require(settings));
    environment.warnOfAddresses();
    ControlUpgrade.run(settings, environment, BinaryCache.of(RunAs.detect()));
    Program program = Program.start(settings, environment.time());
    Ending.closes("stop-program", program::close);
    refuseWhatIsOthers(settings, environment, parsed.isOn(RotateKey.LEAVING, false));
    Console console = environment.console();
    boolean ready = console.make("Starting Failover Dashboard", program::awaitUsable);
    if (ready) {
      EarlierControl.prove(settings);
    } else if (LibertyServer.strangeAddress("http", settings.environment()).isEmpty()) {
      String refused = program.liberty().refused();
      console.say(
          refused.isEmpty()
              ? "The control database or Redis is not available yet. Startup continues."
                  + " Run ./failover status for details."
              : refused
                  + "\nRetrying every few seconds. Users cannot sign in until this succeeds.");
    }
    boolean logged = environment.variables().containsKey(JOURNAL);
    console.say(
        """

        Failover Dashboard %s:
          %s   (over TLS: %s)
          user admin, password %s
          for Prometheus: %s/metrics, user metrics, password %s

        Data and generated secrets are in %s: back it up.
        Add a cluster in another terminal: ./failover add HOST%s. Ctrl-C stops Failover Dashboard.
        """
            .formatted(
                ready ? "is ready" : "runs",
                program.uri(),
                environment.https(),
                logged ? "in secrets.properties" : program.adminPassword(),
                environment.https(),
                logged ? "as set in FAILOVER_METRICS_PASSWORD" : program.metricsPassword(),
                real(data),
                parsed.options().containsKey("data") ? " --data " + real(data) : ""));
    EmbeddedServerException ended = program.liberty().awaitEnd();
    if (!Ending.hasBegun()) {
      throw ended;
    }
    Ending.await();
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
  private static void refuseWhatIsOthers(
      ProgramSettings settings, Environment environment, boolean leaving) {
    Map<String, String> told = settings.environment();
    try (ControlServer control = ControlServer.open(settings, environment.time())) {
      refuseLaterData(
          control.dataSource(), told.getOrDefault(HOST, settings.directory().toString()));
      // Skipped for a generated key: after a restore without the old key, users re-enter the
      // passwords.
      if (!leaving && (told.containsKey(KEY) || told.containsKey(HOST))) {
        ProgramSecrets secrets = ProgramSecrets.in(settings.directory());
        refuseOtherKey(
            control.dataSource(),
            SecretTools.sealer(
                told.getOrDefault(KEY, secrets.secretKey()),
                told.getOrDefault(KEY + "_PREVIOUS", secrets.previousKey())));
      }
    } catch (FlywayException | SQLException away) {
      // The dashboard waits for the control database and checks it then.
    }
  }

  /** Rejects a schema that a newer release has migrated. */
  static void refuseLaterData(DataSource control, String where) {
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
  static void refuseOtherKey(DataSource control, Sealer sealer) throws SQLException {
    boolean any = false;
    try (Connection connection = control.getConnection();
        Statement statement = connection.createStatement();
        ResultSet node = statement.executeQuery("select id, password_encrypted from node")) {
      while (node.next()) {
        any = true;
        byte[] sealed = node.getBytes(2);
        if (sealed == null || opens(sealer, node.getObject(1, UUID.class), sealed)) {
          return;
        }
      }
    }
    if (any) {
      throw new LauncherException(
          "None of the passwords in the control database can be decrypted with this %s. Nothing was changed. Use the key of the other instances, or the previous key. If the key is lost, start with --%s on and enter the passwords again."
              .formatted(KEY, RotateKey.LEAVING));
    }
  }

  private static boolean opens(Sealer sealer, UUID node, byte[] sealed) {
    try {
      return !sealer.open(node, sealed).isEmpty();
    } catch (MissingSecretException another) {
      return false;
    }
  }

  public static Path dataDirectory(Arguments arguments, Environment environment) {
    String home = environment.variables().getOrDefault("HOME", System.getProperty("user.home"));
    String otherwise =
        environment
            .variables()
            .getOrDefault("FAILOVER_DATA", Path.of(home, ".failover-dashboard").toString());
    return Path.of(arguments.option("data", otherwise)).toAbsolutePath().normalize();
  }

  /** Returns the server settings for a data directory. */
  public static ProgramSettings settings(Path data, Environment environment) {
    return new ProgramSettings(
        environment.repository(),
        data,
        environment.httpPort(),
        environment.httpsPort(),
        environment.ofProgram(),
        true);
  }
}
