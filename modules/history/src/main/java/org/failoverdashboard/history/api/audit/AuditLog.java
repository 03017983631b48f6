package org.failoverdashboard.history.api.audit;

import java.util.List;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.jspecify.annotations.Nullable;

/**
 * Searches the audit log of actions by users and API keys, newest first. Every method throws {@link
 * HistoryUnavailableException} if the control database is unavailable.
 */
public interface AuditLog {

  interface AuditEventConsumer<X extends Exception> {
    void accept(RecordedEvent event) throws X;
  }

  /**
   * Returns one page of matches.
   *
   * @param before the cursor; null for the first page
   * @param limit 1 to 1000
   */
  List<RecordedEvent> page(AuditQuery query, @Nullable AuditCursor before, int limit);

  /** Streams all matches, holding a thousand events at a time. */
  <X extends Exception> void forEach(AuditQuery query, AuditEventConsumer<X> auditEventConsumer)
      throws X;
}
