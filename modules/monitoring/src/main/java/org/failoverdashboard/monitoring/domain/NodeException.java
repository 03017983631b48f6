package org.failoverdashboard.monitoring.domain;

import org.failoverdashboard.monitoring.api.observations.FailureKind;

/** Signals that a node was unreachable or rejected a statement. */
public final class NodeException extends Exception {
  private static final long serialVersionUID = 1;

  /** What the end of an established session shows about the server process behind it. */
  public enum Exit {
    /** A timeout or a TCP reset, which the network can cause as well. */
    NOT_SEEN,
    /** The process ended abruptly: its host closed the socket, or it reported a crash. */
    CRASH,
    /** The process ended on an administrator's command. */
    SHUTDOWN
  }

  private final FailureKind kind;
  private final Exit exit;
  private final String detail;

  /**
   * @param detail the message for users; must contain no secrets
   */
  public NodeException(FailureKind kind, String detail) {
    this(kind, detail, Exit.NOT_SEEN);
  }

  public NodeException(FailureKind kind, String detail, Exit exit) {
    super(detail, null, false, false);
    this.exit = exit;
    this.kind = kind;
    this.detail = detail;
  }

  public FailureKind kind() {
    return kind;
  }

  public String detail() {
    return detail;
  }

  public Exit exit() {
    return exit;
  }
}
