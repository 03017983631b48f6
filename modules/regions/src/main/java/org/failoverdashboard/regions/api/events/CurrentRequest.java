package org.failoverdashboard.regions.api.events;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The request that this thread answers, so that all that happens in it is known to belong together.
 */
public final class CurrentRequest {
  private static final ScopedValue<UUID> ID = ScopedValue.newInstance();

  private CurrentRequest() {}

  /** Answers a request; whatever happens meanwhile on this thread belongs to it. */
  public static <X extends Throwable> void answer(
      UUID id, ScopedValue.CallableOp<@Nullable Void, X> answer) throws X {
    ScopedValue.where(ID, id).call(answer);
  }

  /** The event as a part of the request; as it is where there is none. */
  public static DomainEvent mark(DomainEvent event) {
    return ID.isBound() ? event.in(ID.get()) : event;
  }
}
