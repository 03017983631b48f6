package org.failoverdashboard.group.domain;

/** A refusal or failure whose message is shown to the user. */
public final class GroupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public GroupException(String message) {
    super(message);
  }

  public GroupException(String message, Throwable cause) {
    super(message, cause);
  }
}
