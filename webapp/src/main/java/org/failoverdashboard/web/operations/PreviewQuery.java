package org.failoverdashboard.web.operations;

import jakarta.ws.rs.QueryParam;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.jspecify.annotations.Nullable;

/** The precondition that every action with a preview accepts. */
public class PreviewQuery {
  @QueryParam(PreviewDigest.NAME)
  @Parameter(description = PreviewDigest.DESCRIPTION)
  @Nullable String digest;

  /** A lab fault has no preview, and ignoring the precondition would mislead the caller. */
  void rejectForFault() {
    if (digest != null) {
      throw new InvalidInputException(
          PreviewDigest.NAME, "is not supported for a drill with a fault; omit the parameter");
    }
  }
}
