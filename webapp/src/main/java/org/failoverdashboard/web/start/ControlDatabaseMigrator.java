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
import org.failoverdashboard.common.settings.Setting;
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
@ManagedThreadFactoryDefinition(name = ControlDatabaseMigrator.THREADS)
public class ControlDatabaseMigrator {
  static final String THREADS = "java:app/concurrent/migration";

  /**
   * SQLSTATE insufficient_privilege. Since PostgreSQL 15, only the owner can create tables in a new
   * database.
   */
  private static final String INSUFFICIENT_PRIVILEGE = "42501";

  /** SQLSTATE lock_not_available, raised by the timeout in {@code beforeEachMigrate.sql}. */
  private static final String LOCKED = "55P03";

  /**
   * Filtered, because this class reports the errors. The strong reference keeps the filter alive.
   */
  private static final Logger SCRIPTS =
      Logger.getLogger("org.flywaydb.core.internal.command.DbMigrate");

  static {
    SCRIPTS.setFilter(told -> !told.getLevel().equals(Level.SEVERE));
  }

  private static final Backoff RETRY = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));

  @Resource(lookup = THREADS)
  private ManagedThreadFactory threads;

  @Resource(lookup = "jdbc/control", shareable = false)
  private DataSource database;

  @Resource(lookup = "jdbc/control-owner", shareable = false)
  private DataSource owner;

  @Inject
  @Setting.Value(Setting.HISTORY_KEEP_EVENTS_DAYS)
  private int keptDays;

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
    private static final String MARK = "/flyway.location";

    Scripts(ClassLoader application) {
      super(application);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
      List<URL> directories = new ArrayList<>();
      for (URL mark : Collections.list(super.getResources(name + MARK))) {
        directories.add(URI.create(mark.toString().replace(MARK, "")).toURL());
      }
      return directories.isEmpty()
          ? super.getResources(name)
          : Collections.enumeration(directories);
    }
  }

  @PostConstruct
  void start() {
    Thread started = threads.newThread(this::run);
    started.setName("control-database-migration");
    started.start();
    thread = started;
  }

  @PreDestroy
  void stop() {
    if (thread != null) {
      thread.interrupt();
    }
  }

  private void run() {
    try {
      for (long failures = 1; !migrated(); failures++) {
        time.sleep(RETRY.delay(failures));
      }
      state.ready();
      ready.fire(new ControlDatabaseReady());
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean migrated() {
    try {
      // Liberty's threads do not always carry the application's class loader.
      ClassLoader scripts = new Scripts(ControlDatabaseMigrator.class.getClassLoader());
      Flyway flyway = Flyway.configure(scripts).dataSource(owner).load();
      if (Stream.of(flyway.info().all())
          .anyMatch(one -> one.getState() == MigrationState.FUTURE_SUCCESS)) {
        state.failed(
            "A newer release of Failover Dashboard has migrated the control database. Start"
                + " that release.");
        return false;
      }
      flyway.migrate();
      new ControlDatabaseSetup(owner, database).apply(keptDays);
      return true;
    } catch (FlywaySqlUnableToConnectToDbException absent) {
      state.waiting("The control database cannot be reached: " + reason(absent));
      reportOutage(root(absent));
    } catch (FlywayException refused) {
      if (is(LOCKED, root(refused))) {
        state.waiting(
            "The control database's tables are in use, for example by a backup. The"
                + " migration continues when the locks are released.");
      } else {
        state.failed("The control database's tables cannot be migrated: " + reason(refused));
      }
    } catch (SQLException refused) {
      state.failed("Cannot apply the owner's settings to the control database: " + reason(refused));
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

  private static Throwable root(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root;
  }

  private static boolean is(String state, Throwable root) {
    return root instanceof SQLException sql && state.equals(sql.getSQLState());
  }

  private static String reason(Throwable failure) {
    Throwable root = root(failure);
    String said = String.valueOf(root.getMessage()).lines().findFirst().orElse("");
    return is(INSUFFICIENT_PRIVILEGE, root)
        ? said + ". Set FAILOVER_DB_USER or FAILOVER_DB_OWNER_USER to the owner of the database."
        : said;
  }
}
