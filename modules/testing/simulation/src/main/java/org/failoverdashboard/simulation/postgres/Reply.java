package org.failoverdashboard.simulation.postgres;

import org.failoverdashboard.monitoring.domain.NodeException;

/** A simulated server's response to a query. */
sealed interface Reply<T> {
  record Result<T>(T value) implements Reply<T> {}

  record Error<T>(NodeException failure) implements Reply<T> {}

  default T get() throws NodeException {
    return switch (this) {
      case Result<T> result -> result.value();
      case Error<T> error ->
          throw new NodeException(error.failure().kind(), error.failure().detail());
    };
  }
}
