package org.failoverdashboard.faults;

import org.failoverdashboard.common.events.DomainEvent;

/**
 * An event emitted by a test instance.
 *
 * @param actor the rule or instance that caused it
 */
record EmittedEvent(String type, String actor, String reason, String payload) {
  static EmittedEvent from(DomainEvent event) {
    return new EmittedEvent(
        event.type(), event.actor().name(), event.reason(), event.payload().toString());
  }
}
