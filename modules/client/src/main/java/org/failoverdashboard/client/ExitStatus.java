package org.failoverdashboard.client;

/** The exit codes of {@code docs/reference/cli.md}. */
public enum ExitStatus {
  OK(0),
  FAILED(1),
  USAGE(2),
  REFUSED(3),
  PENDING(4);

  private final int code;

  ExitStatus(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }
}
