package org.failoverdashboard.history.api.incidents;

import java.util.UUID;

/** Thrown when no incident has the requested ID. */
public class UnknownIncidentException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public UnknownIncidentException(UUID id) {
    super("There is no incident " + id + ".");
  }
}
