package org.failoverdashboard.common.errors;

/** Refuses an action because what the user saw before confirming it no longer holds. */
public final class PreviewOutdatedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * @param subject what has changed, such as {@code Cluster orders}
   */
  public PreviewOutdatedException(String subject) {
    super(
        subject
            + " has changed since the preview. Nothing was changed. Review the new preview, and"
            + " confirm again.");
  }
}
