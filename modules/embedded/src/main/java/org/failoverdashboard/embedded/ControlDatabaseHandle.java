package org.failoverdashboard.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;
import org.failoverdashboard.common.network.ServerTls;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.jdbc.MultiHostDataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Connects a CLI command to the external or embedded control database. It starts the embedded
 * server if necessary.
 */
public final class ControlDatabaseHandle implements AutoCloseable {

  private final DataSource source;
  private final @Nullable PostgresServer startedServer;

  private ControlDatabaseHandle(DataSource source, @Nullable PostgresServer startedServer) {
    this.source = source;
    this.startedServer = startedServer;
  }

  /**
   * @throws EmbeddedServerException when there is none, or it cannot be started
   */
  public static ControlDatabaseHandle open(DashboardServerSettings settings, Time time) {
    if (!settings.usesEmbeddedDatabase()) {
      return new ControlDatabaseHandle(externalDataSource(settings), null);
    }
    if (!Files.exists(settings.directory().resolve("control").resolve("PG_VERSION"))) {
      throw new EmbeddedServerException(
          "There is no control database in %s. Specify the data directory with --data, or an external database with FAILOVER_DB_HOST."
              .formatted(settings.directory()));
    }
    InstallationSecrets.requireForExistingDatabase(settings);
    InstallationSecrets secrets = InstallationSecrets.in(settings.directory());
    PostgresServer server = DashboardServer.database(settings, secrets, time);
    int existingPort = runningPort(server);
    if (existingPort > 0) {
      return new ControlDatabaseHandle(
          embeddedDataSource(existingPort, ControlDatabaseRoles.RUNTIME_ROLE, secrets), null);
    }
    Platform.refuseRoot(settings.directory());
    return start(server, ControlDatabaseRoles.RUNTIME_ROLE, secrets);
  }

  static ControlDatabaseHandle start(
      PostgresServer server, String role, InstallationSecrets secrets) {
    server.start();
    new ControlDatabaseRoles(server, secrets).prepare();
    return new ControlDatabaseHandle(embeddedDataSource(server.port(), role, secrets), server);
  }

  public DataSource dataSource() {
    return source;
  }

  /** Stops the server if it was started for this command. */
  @Override
  public void close() {
    if (startedServer != null) {
      startedServer.stop(StopMode.FAST);
    }
  }

  private static int runningPort(PostgresServer server) {
    try {
      return server.findRunningServerPort().orElse(0);
    } catch (IOException e) {
      throw new EmbeddedServerException(
          "Cannot read " + server.dataDirectory() + ": " + e.getMessage(), e);
    }
  }

  private static DataSource embeddedDataSource(int port, String role, InstallationSecrets secrets) {
    return createDataSource(
        "127.0.0.1",
        Integer.toString(port),
        ControlDatabaseRoles.DATABASE,
        role,
        secrets.passwordOf(role));
  }

  private static DataSource externalDataSource(DashboardServerSettings settings) {
    return externalDataSource(
        settings, configuredUser(settings), settings.setting("FAILOVER_DB_PASSWORD").orElse(""));
  }

  static String configuredUser(DashboardServerSettings settings) {
    return Setting.DB_USER.read(String.class, settings.environment());
  }

  /** Connects as the owner role if one is configured, otherwise as the runtime role. */
  static DataSource externalOwnerDataSource(DashboardServerSettings settings) {
    return settings
        .setting("FAILOVER_DB_OWNER_USER")
        .map(owner ->
            externalDataSource(
                settings, owner, settings.setting("FAILOVER_DB_OWNER_PASSWORD").orElse("")))
        .orElseGet(() -> externalDataSource(settings));
  }

  private static DataSource externalDataSource(
      DashboardServerSettings settings, String user, String password) {
    Map<String, String> environment = settings.environment();
    PGSimpleDataSource source =
        createDataSource(
            environment.getOrDefault("FAILOVER_DB_HOST", ""),
            Setting.DB_PORT.text(environment.get("FAILOVER_DB_PORT")).orElseThrow(),
            Setting.DB_NAME.read(String.class, environment),
            user,
            password);
    source.setPrepareThreshold(Setting.DB_PREPARE_THRESHOLD.read(Integer.class, environment));
    try {
      ServerTls tls =
          ServerTls.of(
              "FAILOVER_DB",
              settings.setting("FAILOVER_DB_TLS"),
              settings.setting("FAILOVER_DB_CA_FILE"));
      for (Map.Entry<String, String> property : tls.properties().entrySet()) {
        source.setProperty(property.getKey(), property.getValue());
      }
      return source;
    } catch (IllegalArgumentException | SQLException e) {
      throw new EmbeddedServerException(String.valueOf(e.getMessage()), e);
    }
  }

  private static PGSimpleDataSource createDataSource(
      String host, String port, String name, String user, String password) {
    PGSimpleDataSource source = new MultiHostDataSource();
    ControlDatabaseHosts.fromSettings(host, port).configure(source);
    source.setDatabaseName(name);
    source.setUser(user);
    source.setPassword(password);
    source.setConnectTimeout(5);
    source.setTcpKeepAlive(true);
    source.setApplicationName("failover-tool");
    return source;
  }
}
