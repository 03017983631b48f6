package org.failoverdashboard.history.api.events;

/** Thrown when an event stream does not exist or is not visible to the caller. */
public class UnknownStreamException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public UnknownStreamException(String stream) {
    super("There is no stream " + stream + ".");
  }
}
