package org.failoverdashboard.history.domain.events;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.history.domain.events.HashChain.Break;
import org.failoverdashboard.history.domain.events.HashChain.Link;

/** Verifies hash chains that are held in memory. */
public final class HashChains {
  private HashChains() {}

  /**
   * Looks for the first event that was changed, or stands where one is missing.
   *
   * @param events whole streams from their first event, each in its order; streams may alternate
   */
  public static Optional<Break> firstBreak(Iterable<StoredEvent> events) {
    Map<String, Link> lastLinks = new HashMap<>();
    for (StoredEvent event : events) {
      Optional<Break> chainBreak =
          HashChain.breakAt(
              lastLinks.getOrDefault(event.content().stream(), HashChain.START), event);
      if (chainBreak.isPresent()) {
        return chainBreak;
      }
      lastLinks.put(event.content().stream(), new Link(event.version(), event.hash()));
    }
    return Optional.empty();
  }
}
