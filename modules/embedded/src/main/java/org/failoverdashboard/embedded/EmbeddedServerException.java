package org.failoverdashboard.embedded;

/**
 * Thrown when a server cannot be unpacked, started or stopped. The message is shown to the user.
 */
public final class EmbeddedServerException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private boolean portTaken;

  EmbeddedServerException(String message) {
    super(message);
  }

  EmbeddedServerException(String message, Throwable cause) {
    super(message, cause);
  }

  static EmbeddedServerException portTaken(String server, int port) {
    var failure =
        new EmbeddedServerException(
            "Port %s is in use by another process, but %s needs it. Stop that process or choose another port."
                .formatted(port, server));
    failure.portTaken = true;
    return failure;
  }

  /** Whether the server may start on another port. */
  public boolean isPortTaken() {
    return portTaken;
  }
}
