package org.failoverdashboard.client;

import org.jspecify.annotations.Nullable;

/** Ends a command with a message for the user and an exit status. */
public class ClientException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ExitStatus status;

  public ClientException(ExitStatus status, String message) {
    this(status, message, null);
  }

  public ClientException(ExitStatus status, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.status = status;
  }

  public static ClientException usage(String message) {
    return new ClientException(ExitStatus.USAGE, message);
  }

  public static ClientException usage(String message, Throwable cause) {
    return new ClientException(ExitStatus.USAGE, message, cause);
  }

  public static ClientException failed(String message) {
    return new ClientException(ExitStatus.FAILED, message);
  }

  public static ClientException failed(String message, Throwable cause) {
    return new ClientException(ExitStatus.FAILED, message, cause);
  }

  public static ClientException refused(String message) {
    return new ClientException(ExitStatus.REFUSED, message);
  }

  public ExitStatus status() {
    return status;
  }
}
