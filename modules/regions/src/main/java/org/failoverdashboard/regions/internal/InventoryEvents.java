package org.failoverdashboard.regions.internal;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.regions.api.edits.EditPlan.Effect;
import org.failoverdashboard.regions.api.edits.InventoryChange;
import org.failoverdashboard.regions.api.edits.InventoryChange.Action;
import org.failoverdashboard.regions.api.edits.InventoryChange.FieldChange;
import org.failoverdashboard.regions.api.edits.InventoryChange.What;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Maintenance;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Pause;

/** Converts inventory changes to history events. */
@Dependent
class InventoryEvents {
  private final IdGenerator idGenerator;

  @Inject
  InventoryEvents(IdGenerator idGenerator) {
    this.idGenerator = idGenerator;
  }

  List<DomainEvent> forEdit(
      InventoryEdit edit, List<InventoryChange> changes, Actor actor, Instant now) {
    List<InventoryChange> effectiveChanges =
        changes.stream().filter(change -> change.action() != Action.UNCHANGED).toList();
    return (effectiveChanges.isEmpty() && isSuspensionEdit(edit) ? changes : effectiveChanges)
        .stream().map(change -> createEvent(edit, change, actor, now)).toList();
  }

  /** Keeps what a deletion left on a server, because the response to a DELETE has no body. */
  DomainEvent forLeftover(Effect leftover, Actor actor, Instant now) {
    return new DomainEvent(
        idGenerator.next(),
        DomainEvent.clusterStream(leftover.cluster()),
        "cluster.cleanup_incomplete",
        now,
        actor,
        null,
        leftover.text(),
        Map.of());
  }

  /** A repeated pause or maintenance request updates the reason or expiry, so it is recorded. */
  private static boolean isSuspensionEdit(InventoryEdit edit) {
    return edit instanceof Pause || edit instanceof Maintenance;
  }

  private record EventDescription(String type, String reason) {}

  /** Pause and maintenance have their own event types and carry the user's reason. */
  private static EventDescription describeChange(
      InventoryEdit edit, InventoryChange change, Actor actor) {
    if (edit instanceof Pause pause) {
      String eventType = pause.paused() ? "cluster.paused" : "cluster.resumed";
      return new EventDescription(eventType, ReasonValidator.stripped(pause.reason()));
    }
    if (edit instanceof Maintenance maintenance) {
      String eventType = maintenance.on() ? "node.maintenance_began" : "node.maintenance_ended";
      return new EventDescription(eventType, ReasonValidator.stripped(maintenance.reason()));
    }

    String objectType = change.what().word();
    String action = change.action().word();
    return new EventDescription(
        "inventory." + objectType + "_" + action,
        actor.name() + " " + action + " " + objectType + " " + change.name() + ".");
  }

  private DomainEvent createEvent(
      InventoryEdit edit, InventoryChange change, Actor actor, Instant now) {
    EventDescription eventDescription = describeChange(edit, change, actor);
    return new DomainEvent(
        idGenerator.next(),
        streamName(change),
        eventDescription.type(),
        now,
        actor,
        null,
        eventDescription.reason(),
        Map.of(
            "name",
            change.name(),
            "changes",
            change.changes().stream().map(InventoryEvents::payload).toList()));
  }

  private static String streamName(InventoryChange change) {
    if (change.what() == What.REGION) {
      return "region:" + change.name();
    }
    int slash = change.name().indexOf('/');
    return DomainEvent.clusterStream(slash < 0 ? change.name() : change.name().substring(0, slash));
  }

  private static Map<String, Object> payload(FieldChange change) {
    Map<String, Object> payload = new LinkedHashMap<>();
    payload.put("field", change.field());
    if (change.from() != null) {
      payload.put("from", change.from());
    }
    if (change.to() != null) {
      payload.put("to", change.to());
    }
    return payload;
  }
}
