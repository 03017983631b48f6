package org.failoverdashboard.embedded;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.jspecify.annotations.Nullable;

/**
 * Runs a Failover Dashboard instance: Liberty, plus an embedded control database and Redis unless
 * external ones are configured.
 */
public final class DashboardServer implements AutoCloseable {
  /** For a new control database with its first WAL, Liberty's caches and some logs. */
  private static final long REQUIRED_MEGABYTES = 250;

  /** The number of waits for external dependencies. */
  private static final int MAX_READY_CHECKS = 12;

  private static final Duration READY_CHECK_TIMEOUT = Duration.ofSeconds(10);

  private final DashboardServerSettings settings;
  private final InstallationSecrets secrets;
  private final String metricsPassword;
  private final LibertyServer liberty;
  private final @Nullable PostgresServer database;
  private final @Nullable RedisServer redis;
  private final ServerRestarter restarter = new ServerRestarter();

  private DashboardServer(
      DashboardServerSettings settings, InstallationSecrets secrets, Time time) {
    this.settings = settings;
    this.secrets = secrets;
    this.metricsPassword =
        settings.setting("FAILOVER_METRICS_PASSWORD").orElseGet(secrets::metricsPassword);
    this.database = settings.usesEmbeddedDatabase() ? database(settings, secrets, time) : null;
    this.redis = settings.usesEmbeddedRedis() ? createRedisServer(settings, secrets, time) : null;
    LibertySettings libertySettings =
        LibertySettings.ofBuild(
                settings.repository(),
                settings.directory().resolve("liberty"),
                settings.httpPort(),
                settings.httpsPort())
            .with(environment());
    this.liberty = new LibertyServer(libertySettings, time);
  }

  /**
   * Checks disk space, ports and the listen address before anything is created.
   *
   * @throws EmbeddedServerException if a check fails
   */
  public static void checkPrerequisites(DashboardServerSettings settings) {
    DiskSpace.require(settings.directory(), REQUIRED_MEGABYTES, "Failover Dashboard");
    LibertyServer.checkPorts(settings.environment(), settings.httpPort(), settings.httpsPort());
    if (mustBecomeReady(settings)) {
      LibertyServer.nonLocalAddressWarning("http", settings.environment())
          .ifPresent(addressError -> {
            throw new EmbeddedServerException(addressError);
          });
    }
  }

  /** An instance may start while external dependencies are unavailable. */
  private static boolean mustBecomeReady(DashboardServerSettings settings) {
    return settings.usesEmbeddedDatabase() && settings.usesEmbeddedRedis();
  }

  /**
   * Starts all processes without waiting for the application; see {@link #awaitReady}.
   *
   * @throws EmbeddedServerException after stopping all processes, if one fails to start
   */
  public static DashboardServer start(DashboardServerSettings settings, Time time) {
    checkPrerequisites(settings);
    InstallationSecrets.requireForExistingDatabase(settings);
    InstallationSecrets secrets =
        InstallationSecrets.loadForStartup(settings.directory(), time.now());
    DashboardServer dashboardServer = new DashboardServer(settings, secrets, time);
    try {
      if (dashboardServer.isDatabaseUninitialized()) {
        dashboardServer.liberty.markFleetSmall();
      }
      dashboardServer.liberty.start();
      dashboardServer.startServers();
      return dashboardServer;
    } catch (RuntimeException e) {
      dashboardServer.kill();
      throw e;
    }
  }

  /** Returns when the application and all it depends on are ready. */
  public void awaitReady() {
    liberty.awaitReady();
  }

  /**
   * Waits for readiness, with a limit if dependencies are external. It returns early on a {@link
   * LibertyServer#controlDatabaseError database error} that an administrator must fix.
   *
   * @return whether the application is ready
   */
  public boolean awaitUsable() {
    boolean ready = false;
    for (int attempt = 0;
        !ready && attempt < MAX_READY_CHECKS && liberty.controlDatabaseError().isEmpty();
        attempt++) {
      ready = liberty.isReadyWithin(READY_CHECK_TIMEOUT);
    }
    if (!ready && mustBecomeReady(settings)) {
      awaitReady();
      return true;
    }
    return ready;
  }

  /** From now on, starts the embedded PostgreSQL and Redis again whenever they exit. */
  public void restartServersOnExit(Consumer<String> log) {
    if (database != null) {
      restarter.watch("PostgreSQL", database::isRunning, database::start, log);
    }
    if (redis != null) {
      restarter.watch("Redis", redis::isRunning, redis::start, log);
    }
  }

  public URI uri() {
    return liberty.uri();
  }

  /** Where it answers over TLS. */
  public int httpsPort() {
    return settings.httpsPort();
  }

  /** The password of the user {@code admin}. */
  public String adminPassword() {
    return settings.setting("FAILOVER_ADMIN_PASSWORD").orElse(secrets.adminPassword());
  }

  /** The password of the user {@code metrics}. */
  public String metricsPassword() {
    return metricsPassword;
  }

  /** The generated key with which this server was started. */
  public String secretKey() {
    return secrets.secretKey();
  }

  public LibertyServer liberty() {
    return liberty;
  }

  /** The embedded control database; null when another one is used. */
  public @Nullable PostgresServer database() {
    return database;
  }

  /** The embedded Redis; null when another one is used. */
  public @Nullable RedisServer redis() {
    return redis;
  }

  /** Stops everything in order, so that all data is on the disk. */
  @Override
  public void close() {
    restarter.close();
    liberty.stop();
    if (redis != null) {
      redis.stop();
    }
    if (database != null) {
      database.stop(StopMode.FAST);
    }
  }

  /** Ends everything at once. */
  public void kill() {
    restarter.close();
    liberty.kill();
    if (redis != null) {
      redis.close();
    }
    if (database != null) {
      database.close();
    }
  }

  private boolean isDatabaseUninitialized() {
    return database != null && Files.notExists(database.dataDirectory().resolve("PG_VERSION"));
  }

  private void startServers() {
    if (redis != null) {
      redis.start();
    }
    if (database != null) {
      database.start();
      new ControlDatabaseRoles(database, secrets).prepare();
    }
  }

  private Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>();
    environment.put("FAILOVER_ADMIN_PASSWORD", secrets.adminPassword());
    environment.put("FAILOVER_SECRET_KEY", secrets.secretKey());
    if (secrets.previousKey() != null) {
      environment.put("FAILOVER_SECRET_KEY_PREVIOUS", secrets.previousKey());
    }
    environment.put("FAILOVER_METRICS_PASSWORD", metricsPassword);
    // Distinguishes instances that share a control database.
    environment.put("FAILOVER_INSTANCE", database != null ? "here" : Platform.hostName());
    environment.put("FAILOVER_HISTORY_JOURNAL", settings.directory().resolve("journal").toString());
    if (database != null) {
      environment.putAll(ControlDatabaseRoles.variables(database.port(), secrets));
    }
    if (redis != null) {
      environment.put("FAILOVER_REDIS_URL", redis.url());
    }
    environment.putAll(settings.environment());
    return environment;
  }

  static PostgresServer database(
      DashboardServerSettings settings, InstallationSecrets secrets, Time time) {
    return database(secrets, settings.directory().resolve("control"), time);
  }

  static PostgresServer database(InstallationSecrets secrets, Path dataDirectory, Time time) {
    int port = PortAllocator.shared().next();
    return new PostgresServer(
        PostgresSettings.of("control", dataDirectory, port, secrets.controlPassword())
            .with(Map.of("shared_buffers", "64MB")),
        time);
  }

  private static RedisServer createRedisServer(
      DashboardServerSettings settings, InstallationSecrets secrets, Time time) {
    Path dataDirectory = settings.directory().resolve("redis");
    int port = PortAllocator.shared().next();
    return new RedisServer(
        new RedisSettings(dataDirectory, port, secrets.redisPassword(), settings.keepData()), time);
  }
}
