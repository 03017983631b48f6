package org.failoverdashboard.history.api.playback;

/** Thrown when the requested time is in the future or before the stored history. */
public class TimeOutOfRangeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String reason;

  /**
   * @param reason a clause without a subject, such as "is in the future"
   */
  public TimeOutOfRangeException(String reason) {
    super(reason);
    this.reason = reason;
  }

  public String reason() {
    return reason;
  }
}
