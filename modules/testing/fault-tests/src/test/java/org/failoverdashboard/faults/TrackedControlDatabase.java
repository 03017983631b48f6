package org.failoverdashboard.faults;

import org.failoverdashboard.common.ControlDatabase;

/** Remembers whether the migrated control database answered when it was last asked. */
final class TrackedControlDatabase implements ControlDatabase {
  private static final Status READY_STATUS = new Status(State.READY, "it answers");

  private volatile Status status = READY_STATUS;

  @Override
  public Status status() {
    return status;
  }

  @Override
  public void reportAvailable() {
    status = READY_STATUS;
  }

  @Override
  public void reportUnavailable(String reason) {
    status = new Status(State.UNREACHABLE, reason);
  }
}
