package org.failoverdashboard.embedded;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a server cannot be unpacked, started or stopped. The message is shown to the user.
 */
public final class EmbeddedServerException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** What stands in the way. */
  public enum Reason {
    PORT_TAKEN,
    DISK_FULL,
    UNPACK_FAILED,
    UNREACHABLE_DIRECTORY,
    ALREADY_RUNNING,
    NOT_STARTED,
    NOT_STOPPED
  }

  private final Reason reason;

  EmbeddedServerException(String message) {
    this(Reason.NOT_STARTED, message);
  }

  EmbeddedServerException(String message, Throwable cause) {
    this(Reason.NOT_STARTED, message, cause);
  }

  public EmbeddedServerException(Reason reason, String message) {
    this(reason, message, null);
  }

  public EmbeddedServerException(Reason reason, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  static EmbeddedServerException portTaken(String server, int port) {
    return new EmbeddedServerException(
        Reason.PORT_TAKEN,
        "Port %s is in use by another process, but %s needs it. Stop that process or choose another port."
            .formatted(port, server));
  }

  public Reason reason() {
    return reason;
  }
}
