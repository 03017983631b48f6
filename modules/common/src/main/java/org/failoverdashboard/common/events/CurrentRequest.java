package org.failoverdashboard.common.events;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Holds the id of the request that the current thread is handling, to correlate its events. */
public final class CurrentRequest {
  private static final ScopedValue<UUID> REQUEST_ID = ScopedValue.newInstance();

  private CurrentRequest() {}

  /** Runs a request handler with the given request id in scope. */
  public static <X extends Throwable> void runWithId(
      UUID id, ScopedValue.CallableOp<@Nullable Void, X> action) throws X {
    ScopedValue.where(REQUEST_ID, id).call(action);
  }

  /** Adds the current request id, if there is one, to an event. */
  public static DomainEvent correlate(DomainEvent event) {
    return REQUEST_ID.isBound() ? event.withRequest(REQUEST_ID.get()) : event;
  }
}
