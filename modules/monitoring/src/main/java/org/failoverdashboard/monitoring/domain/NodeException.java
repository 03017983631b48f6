package org.failoverdashboard.monitoring.domain;

import org.failoverdashboard.monitoring.api.observations.FailureKind;

/** A node could not be used, or refused what was asked of it. */
public final class NodeException extends Exception {
  private static final long serialVersionUID = 1;

  private final FailureKind kind;
  private final String detail;

  /**
   * @param detail for people; holds no secret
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
