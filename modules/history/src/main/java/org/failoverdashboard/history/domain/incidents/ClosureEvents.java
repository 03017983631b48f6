package org.failoverdashboard.history.domain.incidents;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.incidents.Incident.LossReview;

/**
 * Reads the events that keep an ended incident open, and those that close it.
 *
 * <p>The closing types do not start with "incident.", because the control database's queries would
 * take them for phases.
 */
public final class ClosureEvents {
  public static final String PROTECTION_WAIT_ENDED = "cluster.protection_wait_ended";
  public static final String LOSS_REVIEWED = "cluster.loss_reviewed";

  private ClosureEvents() {}

  static boolean includes(DomainEvent event) {
    return changesPrimary(event)
        || event.type().equals(PROTECTION_WAIT_ENDED)
        || event.type().equals(LOSS_REVIEWED)
        || event.type().equals(WalReportEvents.TYPE);
  }

  /** Returns the last node that was promoted, whether by this installation or externally. */
  static Optional<String> replacement(List<DomainEvent> events) {
    return events.reversed().stream()
        .filter(ClosureEvents::changesPrimary)
        .findFirst()
        .map(event -> String.valueOf(event.payload().get("node")));
  }

  static boolean protectionWaitEnded(List<DomainEvent> events) {
    return events.stream().anyMatch(event -> event.type().equals(PROTECTION_WAIT_ENDED));
  }

  /** A review does not cover a loss that is reported later. */
  public static Optional<LossReview> lossReview(List<DomainEvent> events) {
    return events.reversed().stream()
        .takeWhile(event -> !WalReportEvents.reportsLoss(event))
        .filter(event -> event.type().equals(LOSS_REVIEWED))
        .findFirst()
        .map(event -> new LossReview(event.actor(), event.at(), event.reason()));
  }

  /** Earlier releases did not write this field, so their incidents stay closed. */
  private static boolean changesPrimary(DomainEvent event) {
    return Boolean.TRUE.equals(event.payload().get("awaits_protection"));
  }
}
