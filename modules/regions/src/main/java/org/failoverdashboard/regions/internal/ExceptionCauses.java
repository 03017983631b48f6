package org.failoverdashboard.regions.internal;

/** Extracts the root cause of an exception. */
public final class ExceptionCauses {
  public static final int MAX_DEPTH = 20;

  private ExceptionCauses() {}

  /** The first line of the innermost cause's message, or its class where it has none. */
  public static String rootMessage(Throwable failure) {
    Throwable rootCause = failure;
    for (int depth = 0; rootCause.getCause() != null && depth < MAX_DEPTH; depth++) {
      rootCause = rootCause.getCause();
    }
    String message = rootCause.getMessage();
    return message == null || message.isBlank()
        ? rootCause.getClass().getSimpleName()
        : message.lines().findFirst().orElse("");
  }
}
