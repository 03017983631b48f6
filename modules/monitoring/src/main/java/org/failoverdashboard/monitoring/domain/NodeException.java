package org.failoverdashboard.monitoring.domain;

import org.failoverdashboard.monitoring.api.observations.FailureKind;

/** Signals that a node was unreachable or rejected a statement. */
public final class NodeException extends Exception {
  private static final long serialVersionUID = 1;

  private final FailureKind kind;
  private final String detail;

  /**
   * @param detail the message for users; must contain no secrets
   */
  public NodeException(FailureKind kind, String detail) {
    super(detail, null, false, false);
    this.kind = kind;
    this.detail = detail;
  }

  public FailureKind kind() {
    return kind;
  }

  public String detail() {
    return detail;
  }
}
