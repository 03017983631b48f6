package org.failoverdashboard.web.start;

import jakarta.enterprise.context.ApplicationScoped;
import java.lang.System.Logger.Level;
import java.util.function.UnaryOperator;
import org.failoverdashboard.common.ControlDatabase;

/** Tracks the status of the control database and logs its changes. */
@ApplicationScoped
public class ControlDatabaseState implements ControlDatabase {
  private static final System.Logger LOG = System.getLogger(ControlDatabaseState.class.getName());

  private static final Status ANSWERS =
      new Status(State.READY, "The control database is available.");

  private volatile Status current =
      new Status(State.WAITING, "The control database has not been contacted yet.");

  @Override
  public Status status() {
    return current;
  }

  @Override
  public void reportAvailable() {
    become(before -> migrated(before) ? ANSWERS : before);
  }

  @Override
  public void reportUnavailable(String reason) {
    become(before -> migrated(before) ? new Status(State.UNREACHABLE, reason) : before);
  }

  void waiting(String reason) {
    become(_ -> new Status(State.WAITING, reason));
  }

  void failed(String reason) {
    become(_ -> new Status(State.FAILED, reason));
  }

  void ready() {
    become(_ -> ANSWERS);
  }

  private synchronized void become(UnaryOperator<Status> change) {
    Status before = current;
    current = change.apply(before);
    // What keeps the tables from being made may be one thing after the other.
    if (current.state() != before.state()
        || !migrated(current) && !current.reason().equals(before.reason())) {
      LOG.log(level(current), "Control database {0}: {1}", current.state(), current.reason());
    }
  }

  /** Standard output, where a service and a container are looked at, has no INFO. */
  private static Level level(Status status) {
    return switch (status.state()) {
      case READY -> Level.INFO;
      case WAITING, UNREACHABLE -> Level.WARNING;
      case FAILED -> Level.ERROR;
    };
  }

  private static boolean migrated(Status status) {
    return switch (status.state()) {
      case READY, UNREACHABLE -> true;
      case WAITING, FAILED -> false;
    };
  }
}
