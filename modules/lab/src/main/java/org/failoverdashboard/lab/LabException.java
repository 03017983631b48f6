package org.failoverdashboard.lab;

import org.jspecify.annotations.Nullable;

/** Thrown when a lab operation fails. The message is shown to the user. */
public final class LabException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public LabException(String sentence) {
    this(sentence, null);
  }

  public LabException(String sentence, @Nullable Throwable cause) {
    super(sentence, cause);
  }
}
