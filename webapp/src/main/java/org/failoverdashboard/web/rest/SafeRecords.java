package org.failoverdashboard.web.rest;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import org.failoverdashboard.history.api.events.Durability;

/** Waits until the events of a request are stored or journaled. */
@ApplicationScoped
public class SafeRecords {
  /** Longer than the control database timeout, after which events go to the journal. */
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  private Durability durability;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected SafeRecords() {}

  @Inject
  public SafeRecords(Durability durability) {
    this.durability = durability;
  }

  /** Asked before something is done; handed to {@link #areSafe} after it. */
  public long before() {
    return durability.lost();
  }

  /** Waits for the events recorded since {@link #before} and returns whether they are durable. */
  public boolean areSafe(long before) {
    try {
      return durability.safe(before, PATIENCE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
