package org.failoverdashboard.lab;

import org.jspecify.annotations.Nullable;

/** Thrown when a lab operation fails. The message is shown to the user. */
public final class LabException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public LabException(String message) {
    this(message, null);
  }

  public LabException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
