package org.failoverdashboard.regions.internal;

/** Extracts the root cause of an exception. */
public final class ExceptionCauses {
  public static final int MAX_DEPTH = 20;

  private ExceptionCauses() {}

  /** The first line of the innermost cause's message, or its class where it has none. */
  public static String rootMessage(Throwable failure) {
    Throwable root = failure;
    for (int depth = 0; root.getCause() != null && depth < MAX_DEPTH; depth++) {
      root = root.getCause();
    }
    String message = root.getMessage();
    return message == null || message.isBlank()
        ? root.getClass().getSimpleName()
        : message.lines().findFirst().orElse("");
  }
}
