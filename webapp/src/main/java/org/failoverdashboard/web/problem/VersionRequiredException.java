package org.failoverdashboard.web.problem;

/** A change was sent without the version that its sender saw. */
public class VersionRequiredException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public VersionRequiredException() {
    super(
        "Send the resource's ETag in the If-Match header, so that concurrent changes"
+ " are not overwritten.");
  }
}
