package org.failoverdashboard.common.errors;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Searches the chain of an exception's causes. */
public final class ExceptionCauses {
  /** A chain can be circular. */
  private static final int MAX_DEPTH = 200;

  private ExceptionCauses() {}

  /** Returns the exception itself, followed by its causes. */
  public static Stream<Throwable> of(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_DEPTH);
  }

  public static <T extends Throwable> Optional<T> find(Throwable failure, Class<T> type) {
    return of(failure).filter(type::isInstance).map(type::cast).findFirst();
  }

  public static Throwable root(Throwable failure) {
    return of(failure).toList().getLast();
  }

  /** Returns the first line of the root cause's message, or its class name if it has none. */
  public static String rootMessage(Throwable failure) {
    Throwable rootCause = root(failure);
    String message = rootCause.getMessage();
    return message == null || message.isBlank()
        ? rootCause.getClass().getSimpleName()
        : message.lines().findFirst().orElse("");
  }
}
