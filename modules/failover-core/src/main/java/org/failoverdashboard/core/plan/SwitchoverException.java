package org.failoverdashboard.core.plan;

/** Ends a switchover before its promotion. */
final class SwitchoverException extends Exception {
  private static final long serialVersionUID = 1;
  private final String rule;

  SwitchoverException(String rule, String reason) {
    super(reason);
    this.rule = rule;
  }

  SwitchoverException(String rule, NodeOperationException cause) {
    super(cause.reason(), cause);
    this.rule = rule;
  }

  String rule() {
    return rule;
  }

  String reason() {
    return String.valueOf(getMessage());
  }
}
