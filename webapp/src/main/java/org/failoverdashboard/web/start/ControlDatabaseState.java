package org.failoverdashboard.web.start;

import jakarta.enterprise.context.ApplicationScoped;
import java.lang.System.Logger.Level;
import java.util.function.UnaryOperator;
import org.failoverdashboard.common.ControlDatabase;

/** Tracks the status of the control database and logs its changes. */
@ApplicationScoped
public class ControlDatabaseState implements ControlDatabase {
  private static final System.Logger LOG = System.getLogger(ControlDatabaseState.class.getName());

  private static final Status AVAILABLE =
      new Status(State.READY, "The control database is available.");

  private volatile Status current =
      new Status(State.WAITING, "The control database has not been contacted yet.");

  @Override
  public Status status() {
    return current;
  }

  @Override
  public void reportAvailable() {
    updateStatus(before -> isMigrated(before) ? AVAILABLE : before);
  }

  @Override
  public void reportUnavailable(String reason) {
    updateStatus(before -> isMigrated(before) ? new Status(State.UNREACHABLE, reason) : before);
  }

  void markWaiting(String reason) {
    updateStatus(_ -> new Status(State.WAITING, reason));
  }

  void markFailed(String reason) {
    updateStatus(_ -> new Status(State.FAILED, reason));
  }

  void markReady() {
    updateStatus(_ -> AVAILABLE);
  }

  private synchronized void updateStatus(UnaryOperator<Status> change) {
    Status before = current;
    current = change.apply(before);
    // What keeps the tables from being made may be one thing after the other.
    if (current.state() != before.state()
        || !isMigrated(current) && !current.reason().equals(before.reason())) {
      LOG.log(logLevel(current), "Control database {0}: {1}", current.state(), current.reason());
    }
  }

  /** Standard output, where a service and a container are looked at, has no INFO. */
  private static Level logLevel(Status status) {
    return switch (status.state()) {
      case READY -> Level.INFO;
      case WAITING, UNREACHABLE -> Level.WARNING;
      case FAILED -> Level.ERROR;
    };
  }

  private static boolean isMigrated(Status status) {
    return switch (status.state()) {
      case READY, UNREACHABLE -> true;
      case WAITING, FAILED -> false;
    };
  }
}
