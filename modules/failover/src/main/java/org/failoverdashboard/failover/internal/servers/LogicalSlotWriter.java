package org.failoverdashboard.failover.internal.servers;

import java.time.Duration;
import java.util.Map;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.SynchronizedStandbySlots;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.slots.LogicalSlot;
import org.failoverdashboard.core.slots.LogicalSlotRules;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Changes logical slots while this instance is the leader, and records the changes as events. */
record LogicalSlotWriter(NodeSql sql, Leadership leadership, EventEmitter emitter, Actor instance) {
  void execute(Cluster cluster, Node node, LogicalSlotRules.Task task, Duration timeout)
      throws NodeOperationException {
    requireLeader();
    switch (task) {
      case LogicalSlotRules.Enable(String setting) -> {
        if (sql.runOnNewConnection(node, session -> LogicalSlotSql.enable(session, setting))) {
          emitter.write(
              cluster.name(),
              "node.setting_enabled",
              instance,
              null,
              "%s was turned on for %s to preserve logical slots".formatted(setting, node.name()),
              Map.of("node", node.name(), "setting", setting));
        }
      }
      case LogicalSlotRules.Create(LogicalSlot slot) -> {
        if (sql.runInDatabase(
            slot.database(), node, session -> LogicalSlotSql.createCopy(session, slot, timeout))) {
          emitEvent(
              cluster,
              node,
              "node.slot_created",
              slot.copyName(),
              "a copy of the logical slot " + slot.name());
        }
      }
      case LogicalSlotRules.Advance(LogicalSlot slot) ->
          sql.runInDatabase(
              slot.database(), node, session -> LogicalSlotSql.advanceCopy(session, slot, timeout));
      case LogicalSlotRules.Drop(String slotName, String reason) -> {
        if (sql.runOnNewConnection(node, session -> LogicalSlotSql.drop(session, slotName))) {
          emitEvent(cluster, node, "node.slot_dropped", slotName, reason);
        }
      }
    }
  }

  void activate(Cluster cluster, Node target, LogicalSlot slot) throws NodeOperationException {
    requireLeader();
    sql.runInDatabase(
        slot.database(), target, session -> LogicalSlotSql.activateCopy(session, slot));
    emitEvent(
        cluster,
        target,
        "node.slot_created",
        slot.name(),
        "created from its copy for a switchover");
  }

  void dropWithConsumer(Cluster cluster, Node node, LogicalSlot slot, String reason)
      throws NodeOperationException {
    requireLeader();
    if (sql.run(node, session -> LogicalSlotSql.dropOriginal(session, slot))) {
      emitEvent(cluster, node, "node.slot_dropped", slot.name(), reason);
    }
  }

  /** Sets the managed {@code synchronized_standby_slots}, or removes it for null. */
  void setSynchronizedSlots(Cluster cluster, Node node, @Nullable String value)
      throws NodeOperationException {
    requireLeader();
    sql.run(
        node,
        session -> {
          AlterSystem.writeAndReload(session, SynchronizedStandbySlots.SETTING, value);
          return true;
        });
    emitter.write(
        cluster.name(),
        "node.synchronized_slots_changed",
        instance,
        null,
        value == null
            ? "the managed synchronized_standby_slots was removed from " + node.name()
            : "synchronized_standby_slots of %s is now '%s'".formatted(node.name(), value.strip()),
        Map.of("node", node.name()));
  }

  private void requireLeader() throws NodeOperationException {
    if (!leadership.leading()) {
      throw new NodeOperationException(false, "this instance is no longer the leader");
    }
  }

  private void emitEvent(Cluster cluster, Node node, String type, String slot, String reason) {
    emitter.write(
        cluster.name(),
        type,
        instance,
        null,
        "slot " + slot + " of " + node.name() + ": " + reason,
        Map.of("node", node.name(), "slot", slot));
  }
}
