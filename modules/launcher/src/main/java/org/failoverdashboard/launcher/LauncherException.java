package org.failoverdashboard.launcher;

/** A command failure whose message is shown to the user: what failed, why, and what to do. */
public final class LauncherException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public LauncherException(String message) {
    super(message);
  }

  public LauncherException(String message, Throwable cause) {
    super(message, cause);
  }
}
