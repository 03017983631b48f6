package org.failoverdashboard.regions.internal;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.regions.api.edits.InventoryChange;
import org.failoverdashboard.regions.api.edits.InventoryChange.Action;
import org.failoverdashboard.regions.api.edits.InventoryChange.FieldChange;
import org.failoverdashboard.regions.api.edits.InventoryChange.What;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Maintenance;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Pause;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.text.Reasons;
import org.failoverdashboard.regions.api.time.Ids;

/** Converts inventory changes to history events. */
@Dependent
class InventoryEvents {
  private final Ids ids;

  @Inject
  InventoryEvents(Ids ids) {
    this.ids = ids;
  }

  List<DomainEvent> of(
      InventoryEdit edit, List<InventoryChange> changes, Actor actor, Instant now) {
    List<InventoryChange> real =
        changes.stream().filter(change -> change.action() != Action.UNCHANGED).toList();
    return (real.isEmpty() && isSaidAnew(edit) ? changes : real)
        .stream().map(change -> event(change, told(edit, change, actor), actor, now)).toList();
  }

  /** A repeated pause or maintenance request updates the reason or expiry, so it is recorded. */
  private static boolean isSaidAnew(InventoryEdit edit) {
    return edit instanceof Pause || edit instanceof Maintenance;
  }

  private record Told(String type, String reason) {}

  /** Pause and maintenance have their own event types and carry the user's reason. */
  private static Told told(InventoryEdit edit, InventoryChange change, Actor actor) {
    if (edit instanceof Pause pause) {
      String type = pause.paused() ? "cluster.paused" : "cluster.resumed";
      return new Told(type, Reasons.stripped(pause.reason()));
    }
    if (edit instanceof Maintenance maintenance) {
      String type = maintenance.on() ? "node.maintenance_began" : "node.maintenance_ended";
      return new Told(type, Reasons.stripped(maintenance.reason()));
    }
    return edited(change, actor);
  }

  private static Told edited(InventoryChange change, Actor actor) {
    String what = change.what().word();
    String action = change.action().word();
    return new Told(
        "inventory." + what + "_" + action,
        actor.name() + " " + action + " " + what + " " + change.name() + ".");
  }

  private DomainEvent event(InventoryChange change, Told told, Actor actor, Instant now) {
    return new DomainEvent(
        ids.next(),
        stream(change),
        told.type(),
        now,
        actor,
        null,
        told.reason(),
        Map.of(
            "name",
            change.name(),
            "changes",
            change.changes().stream().map(InventoryEvents::payload).toList()));
  }

  private static String stream(InventoryChange change) {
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
