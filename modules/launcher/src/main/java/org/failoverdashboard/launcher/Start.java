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

/** {@code ./failover start}: the program for somebody's own clusters. */
public final class Start {
  private static final String HOST = "FAILOVER_DB_HOST";
  private static final String KEY = "FAILOVER_SECRET_KEY";

  /** Set by systemd where it keeps what is said (systemd.exec(5)): no place for a password. */
  private static final String JOURNAL = "JOURNAL_STREAM";

  private Start() {}

  static void run(List<String> arguments, Environment environment) {
    Arguments parsed = Arguments.parse(arguments, Set.of("data", RotateKey.LEAVING));
    if (!parsed.words().isEmpty()) {
      throw new LauncherException("It is ./failover start [--data DIR] [--leave-unreadable on].");
    }
    environment.check();
    Path data = dataDirectory(parsed, environment);
    ProgramSettings settings = settings(data, environment);
    StateDirectory.take(data, "The program", () -> Program.require(settings));
    environment.warnOfAddresses();
    ControlUpgrade.run(settings, environment, BinaryCache.of(RunAs.detect()));
    Program program = Program.start(settings, environment.time());
    Ending.closes("stop-program", program::close);
    refuseWhatIsOthers(settings, environment, parsed.isOn(RotateKey.LEAVING, false));
    Console console = environment.console();
    boolean ready = console.make("Starting the program", program::awaitUsable);
    if (ready) {
      EarlierControl.prove(settings);
    } else if (LibertyServer.strangeAddress("http", settings.environment()).isEmpty()) {
      String refused = program.liberty().refused();
      console.say(
          refused.isEmpty()
              ? "Its control database or its Redis does not answer yet. It goes on without: ./failover status says which."
              : refused + "\nIt tries again every few seconds. Nobody can sign in before that.");
    }
    boolean logged = environment.variables().containsKey(JOURNAL);
    console.say(
        """

        Failover Dashboard %s:
          %s   (over TLS: %s)
          user admin, password %s
          for Prometheus: %s/metrics, user metrics, password %s

        Its data and its generated secrets are in %s: back it up.
        Add a cluster in another terminal: ./failover add HOST%s. Ctrl-C ends the program.
        """
            .formatted(
                ready ? "is ready" : "runs",
                program.uri(),
                environment.https(),
                logged ? "in secrets.properties there" : program.adminPassword(),
                environment.https(),
                logged ? "as you set it by FAILOVER_METRICS_PASSWORD" : program.metricsPassword(),
                real(data),
                parsed.options().containsKey("data") ? " --data " + real(data) : ""));
    EmbeddedServerException ended = program.liberty().awaitEnd();
    if (!Ending.hasBegun()) {
      throw ended;
    }
    Ending.await();
  }

  /** A copy of the link that an installed release has would be no backup. */
  private static Path real(Path data) {
    try {
      return data.toRealPath();
    } catch (IOException e) {
      return data;
    }
  }

  /** A control database that does not answer yet is looked at by the program itself. */
  private static void refuseWhatIsOthers(
      ProgramSettings settings, Environment environment, boolean leaving) {
    Map<String, String> told = settings.environment();
    try (ControlServer control = ControlServer.open(settings, environment.time())) {
      refuseLaterData(
          control.dataSource(), told.getOrDefault(HOST, settings.directory().toString()));
      // Whoever restored a backup without its key enters the passwords again, under a generated
      // one.
      if (!leaving && (told.containsKey(KEY) || told.containsKey(HOST))) {
        ProgramSecrets secrets = ProgramSecrets.in(settings.directory());
        refuseOtherKey(
            control.dataSource(),
            SecretTools.sealer(
                told.getOrDefault(KEY, secrets.secretKey()),
                told.getOrDefault(KEY + "_PREVIOUS", secrets.previousKey())));
      }
    } catch (FlywayException | SQLException away) {
      // The program waits for it.
    }
  }

  /** An earlier release does not know what a later one keeps. */
  static void refuseLaterData(DataSource control, String where) {
    Flyway tables = Flyway.configure().dataSource(control).load();
    if (Stream.of(tables.info().all())
        .anyMatch(one -> one.getState() == MigrationState.FUTURE_SUCCESS)) {
      throw new LauncherException(
          "A later release wrote the data in %s. Nothing was changed: start that release, or restore a backup from before it in a new directory."
              .formatted(where));
    }
  }

  /**
   * It would see no server. One password that opens is enough, or one that stands elsewhere: what
   * is left under a key of long ago keeps nobody from watching the rest.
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
          "None of the passwords in the control database opens with this %s. Nothing was changed: give the key of the other observers, or the one from before. If it is lost, start with --%s on, and enter the passwords again."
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

  /** How the program runs there. */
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
