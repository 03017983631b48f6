package org.failoverdashboard.history.domain.incidents;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.events.DomainEvent;
import org.jspecify.annotations.Nullable;

/** Reads what the rejoins of an incident found in the WAL after the timeline fork. */
final class WalReportEvents {
  static final String TYPE = "node.diverged_wal_saved";

  private WalReportEvents() {}

  /** Earlier releases did not write this field, so their incidents keep their result. */
  static boolean reportsLoss(DomainEvent event) {
    return event.type().equals(TYPE) && Boolean.TRUE.equals(event.payload().get("loss_unreviewed"));
  }

  /** Returns whether all of the node's WAL was read, and holds no commit after the fork. */
  static boolean foundNoCommits(List<DomainEvent> events, @Nullable String node) {
    return events.reversed().stream()
        .filter(event -> event.type().equals(TYPE))
        .filter(event -> String.valueOf(event.payload().get("node")).equals(node))
        .findFirst()
        .filter(event -> Boolean.TRUE.equals(event.payload().get("complete")))
        .filter(event -> transactions(event) == 0)
        .isPresent();
  }

  /**
   * Returns null if no report counts any. A node's later report replaces its earlier one. A standby
   * has only transactions that a former primary had too.
   */
  static @Nullable Long lostTransactions(List<DomainEvent> events) {
    Map<String, DomainEvent> reportsByNode = new HashMap<>();
    events.stream()
        .filter(WalReportEvents::reportsLoss)
        .forEach(it -> reportsByNode.put(String.valueOf(it.payload().get("node")), it));
    long onPrimaries = 0;
    long onStandby = 0;
    for (DomainEvent report : reportsByNode.values()) {
      if (Boolean.TRUE.equals(report.payload().get("standby"))) {
        onStandby = Math.max(onStandby, transactions(report));
      } else {
        onPrimaries += transactions(report);
      }
    }
    long total = Math.max(onPrimaries, onStandby);
    return total == 0 ? null : Long.valueOf(total);
  }

  private static long transactions(DomainEvent event) {
    return event.payload().get("transactions") instanceof Number count ? count.longValue() : 0;
  }
}
