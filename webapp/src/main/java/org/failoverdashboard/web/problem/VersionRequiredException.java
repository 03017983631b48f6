package org.failoverdashboard.web.problem;

/** Thrown when an update has no If-Match header. */
public class VersionRequiredException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public VersionRequiredException() {
    super(
        "Send the resource's ETag in the If-Match header, so that concurrent changes"
            + " are not overwritten.");
  }
}
