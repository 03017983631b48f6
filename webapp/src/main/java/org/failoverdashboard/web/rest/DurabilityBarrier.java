package org.failoverdashboard.web.rest;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import org.failoverdashboard.history.api.events.EventDurability;

/** Waits until the events of a request are stored or journaled. */
@ApplicationScoped
public class DurabilityBarrier {
  /** Longer than the control database timeout, after which events go to the journal. */
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private EventDurability durability;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected DurabilityBarrier() {}

  @Inject
  public DurabilityBarrier(EventDurability durability) {
    this.durability = durability;
  }

  /** Asked before something is done; handed to {@link #awaitDurable} after it. */
  public long before() {
    return durability.lost();
  }

  /** Waits for the events recorded since {@link #before} and returns whether they are durable. */
  public boolean awaitDurable(long before) {
    try {
      return durability.awaitDurable(before, TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
