package org.failoverdashboard.web.rest;

import org.failoverdashboard.common.errors.InvalidInputException;
import org.jspecify.annotations.Nullable;

/** Rejects requests without a body. A missing body and JSON null both reach a resource as null. */
public final class RequestBodies {
  private RequestBodies() {}

  /** Returns the body, or fails with a message that names the expected fields. */
  public static <T> T require(@Nullable T body, String fields) {
    if (body == null) {
      throw new InvalidInputException("", "The request has no body; send " + fields + ".");
    }
    return body;
  }
}
