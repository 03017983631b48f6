package org.failoverdashboard.embedded;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;
import org.failoverdashboard.jdbc.PasswordProtection;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * One real PostgreSQL server as a child process. It is used by one thread at a time, except that
 * {@link #killHost} may come from anywhere.
 */
public final class PostgresServer implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /** How a server is asked to stop. */
  public enum StopMode {
    /** Refuses new connections and waits for all sessions to end. */
    SMART(Signal.TERM),
    /** Ends the sessions and writes everything; standbys get all WAL first. */
    FAST(Signal.INT),
    /** As a crash, but in order. */
    IMMEDIATE(Signal.QUIT);

    private final Signal signal;

    StopMode(Signal signal) {
      this.signal = signal;
    }
  }

  private final PostgresSettings settings;
  private final PostgresDirectory directory;
  private final Time time;
  private volatile @Nullable ChildProcess process;

  public PostgresServer(PostgresSettings settings, Time time) {
    this.settings = settings;
    this.directory = new PostgresDirectory(settings);
    this.time = time;
  }

  public PostgresSettings settings() {
    return settings;
  }

  public Path dataDirectory() {
    return settings.dataDirectory();
  }

  public int port() {
    return settings.port();
  }

  public HostPort address() {
    return new HostPort("127.0.0.1", settings.port());
  }

  /** Whether it has a data directory. */
  public boolean isInitialised() {
    return directory.isInitialized();
  }

  /** Makes the data directory unless it was made before. */
  public void initialise() {
    if (!isInitialised()) {
      new Initdb(settings).run();
    }
  }

  /**
   * Starts the server, on a new data directory or on what an earlier one left, and returns when it
   * takes connections.
   *
   * @param options on its command line, as in the arguments of a container
   * @throws EmbeddedServerException when the port is taken, the disk full, or it does not come up
   */
  public void start(String... options) {
    initialise();
    try {
      refuseSecondStart();
      if (!PortAllocator.isFree(port())) {
        throw EmbeddedServerException.portTaken("PostgreSQL " + settings.name(), port());
      }
      directory.takeOwnership();
      directory.writeConfiguration();
      ChildProcess postmaster = launch(options);
      process = postmaster;
      awaitReady(postmaster);
    } catch (IOException e) {
      throw PostgresFailures.translate("Cannot start PostgreSQL " + settings.name(), settings, e);
    }
  }

  /**
   * Makes the stopped server a standby from its next start on.
   *
   * @param primaryConninfo how it reaches its primary; contains the password
   */
  public void markStandby(String primaryConninfo) {
    try {
      directory.markStandby(primaryConninfo);
    } catch (IOException e) {
      throw PostgresFailures.translate(
          "Cannot configure the standby " + settings.name(), settings, e);
    }
  }

  /**
   * Takes connections over TLS as well, and shows that certificate to new ones. The server runs.
   */
  public void enableTls(ServerCertificate certificate) throws SQLException {
    try {
      directory.installCertificate(certificate);
    } catch (IOException e) {
      throw PostgresFailures.translate("Cannot configure TLS of " + settings.name(), settings, e);
    }
    try (Connection connection = connect("postgres")) {
      AlterSystem.writeAndReload(connection, "ssl", "on");
    }
  }

  /**
   * Makes the stopped server start as a standby without a primary, and discards what ALTER SYSTEM
   * set.
   */
  public void markDetached() throws IOException {
    directory.write("postgresql.auto.conf", "");
    directory.write("standby.signal", "");
  }

  /** Stops it and waits until it ended; does nothing when it does not run. */
  public void stop(StopMode mode) {
    ChildProcess postmaster = process;
    if (postmaster == null || !postmaster.isAlive()) {
      return;
    }
    postmaster.signal(mode.signal);
    if (!postmaster.awaitExit(STOP_TIMEOUT)) {
      throw new EmbeddedServerException(
          "PostgreSQL %s did not stop within %s s."
              .formatted(settings.name(), STOP_TIMEOUT.toSeconds()));
    }
  }

  /**
   * Requests a fast shutdown, which sends all WAL to the standbys, and kills the server if that
   * takes too long.
   */
  public void stopOrKill(Duration timeout) {
    runningPostmaster()
        .ifPresent(postmaster -> {
          postmaster.signal(StopMode.FAST.signal);
          postmaster.awaitExit(timeout);
        });
    killHost();
  }

  /** Returns when all files of the stopped server are on the disk, what initdb made among them. */
  public void sync() {
    new Initdb(settings).sync();
  }

  /** Stops it in order and starts it again. */
  public void restart() {
    stop(StopMode.FAST);
    start();
  }

  /** The host loses power: the postmaster and all its children end at once, without a word. */
  public void killHost() {
    runningPostmaster().ifPresent(ChildProcess::killTree);
  }

  /** Suspends the server. Connections stay open but get no response. */
  public void pause() {
    requireRunning().signalTree(Signal.STOP);
  }

  /** The frozen host wakes and goes on as if nothing had happened. */
  public void resume() {
    requireRunning().signalTree(Signal.CONT);
  }

  public boolean isRunning() {
    return runningPostmaster().isPresent();
  }

  /** The postmaster's process id, while it runs. */
  public Optional<Long> pid() {
    return runningPostmaster().map(ChildProcess::pid);
  }

  /**
   * Opens a superuser connection. It uses read committed, because a standby rejects serializable
   * transactions (PostgreSQL manual, 26.4.5).
   */
  public Connection connect(String database) throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("options", "-c default_transaction_isolation=read\\ committed");
    properties.setProperty("ApplicationName", "failover-tool");
    return connect(database, settings.superuser(), settings.password(), properties);
  }

  /** A connection; close it. */
  public Connection connect(String database, String user, String password) throws SQLException {
    return connect(database, user, password, new Properties());
  }

  private Connection connect(String database, String user, String password, Properties properties)
      throws SQLException {
    properties.setProperty("user", user);
    properties.setProperty("password", password);
    properties.setProperty("connectTimeout", "5");
    properties.setProperty("sslmode", "disable");
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("requireAuth", PasswordProtection.NO_CLEAR_TEXT);
    return DriverManager.getConnection(jdbcUrl(database), properties);
  }

  /** Gives connections of the superuser to the database {@code postgres}. */
  public PGSimpleDataSource dataSource() {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(jdbcUrl("postgres"));
    source.setUser(settings.superuser());
    source.setPassword(settings.password());
    source.setRequireAuth(PasswordProtection.NO_CLEAR_TEXT);
    return source;
  }

  public String jdbcUrl(String database) {
    return "jdbc:postgresql://127.0.0.1:" + port() + "/" + database;
  }

  /** Kills it; the data directory stays. Stop it before to keep a clean one. */
  @Override
  public void close() {
    killHost();
  }

  private ChildProcess launch(String... options) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.addAll(List.of("-D", dataDirectory().toAbsolutePath().toString()));
    return PostgresBinaries.of(settings).start("postgres", arguments, settings);
  }

  private void awaitReady(ChildProcess postmaster) throws IOException {
    long deadlineNanos = time.nanoTime() + START_TIMEOUT.toNanos();
    while (!directory.isReady(postmaster.pid())) {
      if (!postmaster.isAlive()) {
        throw new IOException("it exited during startup:\n" + postmaster.logTail());
      }
      if (time.nanoTime() - deadlineNanos > 0) {
        postmaster.killTree();
        throw new IOException(
            "not ready within " + START_TIMEOUT.toSeconds() + " s:\n" + postmaster.logTail());
      }
      sleepBetweenPolls();
    }
  }

  private void sleepBetweenPolls() throws IOException {
    try {
      time.sleep(POLL_INTERVAL);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while PostgreSQL " + settings.name() + " was starting", e);
    }
  }

  /**
   * The port on which a server that this object did not start takes connections on the same data
   * directory; empty when none runs.
   */
  Optional<Integer> findRunningServerPort() throws IOException {
    return directory.postmasterPid().filter(PostgresServer::isPostgres).isPresent()
        ? directory.postmasterPort()
        : Optional.empty();
  }

  /** After a kill the file of a dead postmaster is left, and its pid may be another's by now. */
  private void refuseSecondStart() throws IOException {
    Optional<Long> pid = directory.postmasterPid();
    if (pid.isEmpty()) {
      return;
    }
    if (isPostgres(pid.get())) {
      throw new EmbeddedServerException(
          "PostgreSQL (process %s) is already running in %s. Stop it first, or use another directory."
              .formatted(pid.get(), dataDirectory()));
    }
    directory.removePostmasterPid();
  }

  private static boolean isPostgres(long pid) {
    return ProcessHandle.of(pid)
        .filter(ProcessHandle::isAlive)
        .flatMap(process -> process.info().command())
        .filter(command -> command.endsWith("postgres"))
        .isPresent();
  }

  private Optional<ChildProcess> runningPostmaster() {
    return Optional.ofNullable(process).filter(ChildProcess::isAlive);
  }

  private ChildProcess requireRunning() {
    return runningPostmaster()
        .orElseThrow(
            () -> new IllegalStateException("PostgreSQL " + settings.name() + " is not running"));
  }
}
