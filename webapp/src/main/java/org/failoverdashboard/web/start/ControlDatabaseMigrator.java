package org.failoverdashboard.web.start;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.concurrent.ManagedThreadFactoryDefinition;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URL;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.ControlDatabase.ControlDatabaseReady;
import org.failoverdashboard.common.errors.ExceptionCauses;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.threads.ManagedThreads;
import org.failoverdashboard.common.time.Backoff;
import org.failoverdashboard.common.time.Time;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.MigrationState;
import org.flywaydb.core.internal.exception.sqlExceptions.FlywaySqlUnableToConnectToDbException;
import org.jspecify.annotations.Nullable;

/**
 * Migrates the control database schema in the background, so that the application can start and
 * report its status while the database is unavailable. The owner role owns the tables; the runtime
 * role has only the privileges that {@link ControlDatabaseSetup} grants.
 */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
@ManagedThreadFactoryDefinition(
    name = ControlDatabaseMigrator.THREAD_FACTORY_NAME,
    context = ManagedThreads.CONTEXT)
public class ControlDatabaseMigrator {
  static final String THREAD_FACTORY_NAME = "java:app/concurrent/migration";

  /**
   * SQLSTATE insufficient_privilege. Since PostgreSQL 15, only the owner can create tables in a new
   * database.
   */
  private static final String NO_PRIVILEGE_SQLSTATE = "42501";

  /** SQLSTATE lock_not_available, raised by the timeout in {@code beforeEachMigrate.sql}. */
  private static final String LOCK_NOT_AVAILABLE_SQLSTATE = "55P03";

  /**
   * Filtered, because this class reports the errors. The strong reference keeps the filter alive.
   */
  private static final Logger FLYWAY_LOGGER =
      Logger.getLogger("org.flywaydb.core.internal.command.DbMigrate");

  static {
    FLYWAY_LOGGER.setFilter(logRecord -> !logRecord.getLevel().equals(Level.SEVERE));
  }

  private static final Backoff RETRY_BACKOFF =
      new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));

  @Resource(lookup = THREAD_FACTORY_NAME)
  private ManagedThreadFactory threads;

  @Resource(lookup = "jdbc/control", shareable = false)
  private DataSource appDataSource;

  @Resource(lookup = "jdbc/control-owner", shareable = false)
  private DataSource ownerDataSource;

  @Inject
  @Setting.Value(Setting.HISTORY_KEEP_EVENTS_DAYS)
  private int retentionDays;

  @Inject private ControlDatabaseState state;
  @Inject private Event<ControlDatabaseReady> ready;
  @Inject private Event<ControlDatabase.ControlDatabaseUnreachable> unreachable;
  @Inject private Time time;
  private @Nullable Thread thread;
  private boolean outageReported;

  /**
   * Finds directories by the file {@code flyway.location} in them, as Liberty's class loader does
   * not. Flyway can do so itself, and then reads no script where a directory above has a space or
   * an umlaut in its name, since it looks for the decoded name in the encoded one (its issue 3424).
   */
  private static final class Scripts extends ClassLoader {
    private static final String MARKER_FILE = "/flyway.location";

    Scripts(ClassLoader classLoader) {
      super(classLoader);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
      List<URL> scriptDirectories = new ArrayList<>();
      for (URL markerUrl : Collections.list(super.getResources(name + MARKER_FILE))) {
        scriptDirectories.add(URI.create(markerUrl.toString().replace(MARKER_FILE, "")).toURL());
      }
      return scriptDirectories.isEmpty()
          ? super.getResources(name)
          : Collections.enumeration(scriptDirectories);
    }
  }

  @PostConstruct
  void start() {
    Thread migrationThread = threads.newThread(this::run);
    migrationThread.setName("control-database-migration");
    migrationThread.start();
    thread = migrationThread;
  }

  @PreDestroy
  void stop() {
    if (thread != null) {
      thread.interrupt();
    }
  }

  private void run() {
    try {
      for (long failureCount = 1; !tryMigrate(); failureCount++) {
        time.sleep(RETRY_BACKOFF.delay(failureCount));
      }
      state.markReady();
      ready.fire(new ControlDatabaseReady());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean tryMigrate() {
    try {
      // Liberty's threads do not always carry the application's class loader.
      ClassLoader scriptLoader = new Scripts(ControlDatabaseMigrator.class.getClassLoader());
      Flyway flyway = Flyway.configure(scriptLoader).dataSource(ownerDataSource).load();
      if (Stream.of(flyway.info().all())
          .anyMatch(migration -> migration.getState() == MigrationState.FUTURE_SUCCESS)) {
        state.markFailed(
            "A newer release of Failover Dashboard has migrated the control database. Start"
                + " that release.");
        return false;
      }
      if (!canCommit()) {
        return false;
      }
      flyway.migrate();
      new ControlDatabaseSetup(ownerDataSource, appDataSource).apply(retentionDays);
      return true;
    } catch (FlywaySqlUnableToConnectToDbException unreachable) {
      state.markWaiting("The control database cannot be reached: " + describeFailure(unreachable));
      reportOutage(ExceptionCauses.root(unreachable));
    } catch (FlywayException failure) {
      if (hasSqlState(LOCK_NOT_AVAILABLE_SQLSTATE, ExceptionCauses.root(failure))) {
        state.markWaiting(
            "The control database's tables are in use, for example by a backup. The"
                + " migration continues when the locks are released.");
      } else {
        state.markFailed(
            "The control database's tables cannot be migrated: " + describeFailure(failure));
      }
    } catch (SQLException failure) {
      state.markFailed(
          "Cannot apply the owner's settings to the control database: " + describeFailure(failure));
    }
    return false;
  }

  /**
   * A wrong login (SQLSTATE class 28) or database name (3D) is no outage, and must stop a rolling
   * update.
   */
  private void reportOutage(Throwable cause) {
    if (outageReported
        || (cause instanceof SQLException sql
            && String.valueOf(sql.getSQLState()).matches("(28|3D)..."))) {
      return;
    }
    outageReported = true;
    try {
      unreachable.fire(new ControlDatabase.ControlDatabaseUnreachable());
    } catch (RuntimeException failure) {
      System.getLogger(ControlDatabaseMigrator.class.getName())
          .log(System.Logger.Level.ERROR, "Cannot start from the local inventory copy", failure);
    }
  }

  /**
   * Tests a commit with the application's short timeout. On a server that has lost its synchronous
   * standbys, the owner's connection would wait for 30 minutes, and nothing would be monitored.
   */
  private boolean canCommit() {
    try {
      Sql.execute(appDataSource, "select pg_logical_emit_message(true, 'failover-dashboard', '')");
    } catch (SQLException failure) {
      // The migration reports other errors, such as a rejected login, with their remedy.
      if (ExceptionCauses.root(failure) instanceof SocketTimeoutException) {
        state.markWaiting(
            "The control database does not complete commits. Check its synchronous standbys.");
        reportOutage(failure);
        return false;
      }
    }
    return true;
  }

  private static boolean hasSqlState(String state, Throwable rootCause) {
    return rootCause instanceof SQLException sql && state.equals(sql.getSQLState());
  }

  private static String describeFailure(Throwable failure) {
    Throwable rootCause = ExceptionCauses.root(failure);
    String message = String.valueOf(rootCause.getMessage()).lines().findFirst().orElse("");
    return hasSqlState(NO_PRIVILEGE_SQLSTATE, rootCause)
        ? message + ". Set FAILOVER_DB_USER or FAILOVER_DB_OWNER_USER to the owner of the database."
        : message;
  }
}
