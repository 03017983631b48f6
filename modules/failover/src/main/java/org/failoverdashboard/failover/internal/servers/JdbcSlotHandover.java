package org.failoverdashboard.failover.internal.servers;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.SlotHandover;
import org.failoverdashboard.core.readiness.SwitchoverChecks;
import org.failoverdashboard.core.slots.LogicalSlot;
import org.failoverdashboard.core.slots.LogicalSlotRules;
import org.failoverdashboard.core.slots.LogicalSlotState;
import org.failoverdashboard.core.supervise.SupervisorContext.ErrorListener;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Moves the logical slots of one switchover. The primary's slots are unchanged until the end. If
 * {@link #cancel} fails, {@link LogicalSlotReconciler} drops the activated slots from the standby.
 */
final class JdbcSlotHandover implements SlotHandover {
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Cluster cluster;
  private final Node primary;
  private final Node target;
  private final boolean lossAllowed;
  private final NodeConnections connections;
  private final LogicalSlotWriter writer;
  private final ErrorListener errors;
  private final Runnable onClose;
  private final List<LogicalSlot> activatedSlots = new ArrayList<>();
  private List<LogicalSlot> preservedSlots = List.of();

  JdbcSlotHandover(
      Cluster cluster,
      Node target,
      boolean lossAllowed,
      NodeConnections connections,
      LogicalSlotWriter writer,
      ErrorListener errors,
      Runnable onClose) {
    this.cluster = cluster;
    this.primary = cluster.node(Objects.requireNonNull(cluster.primary())).orElseThrow();
    this.target = target;
    this.lossAllowed = lossAllowed;
    this.connections = connections;
    this.writer = writer;
    this.errors = errors;
    this.onClose = onClose;
  }

  /** Advances the target's copies, so that few changes are delivered twice, and activates them. */
  void prepare() throws NodeOperationException {
    LogicalSlotRules initialRules = loadRules();
    rejectSlotLoss(initialRules.losses());
    if (initialRules.originals().isEmpty()) {
      return;
    }
    for (LogicalSlotRules.Task task : initialRules.tasks(0)) {
      if (task instanceof LogicalSlotRules.Drop || task instanceof LogicalSlotRules.Advance) {
        try {
          writer.execute(cluster, target, task, TIMEOUT);
        } catch (NodeOperationException error) {
          failUnlessLossAllowed(error);
          break;
        }
      }
    }
    for (LogicalSlot slot : loadRules().activatable()) {
      try {
        writer.activate(cluster, target, slot);
        activatedSlots.add(slot);
      } catch (NodeOperationException error) {
        failUnlessLossAllowed(error);
      }
    }
  }

  @Override
  public boolean stopConsumers() throws NodeOperationException {
    LogicalSlotRules now = loadRules();
    preservedSlots = now.preserved();
    rejectSlotLoss(
        now.originals().stream()
            .filter(slot -> !preservedSlots.contains(slot))
            .map(LogicalSlot::name)
            .toList());
    if (preservedSlots.isEmpty()) {
      return false;
    }
    try {
      writer.sql().run(primary, session -> LogicalSlotSql.stopConsumers(session, preservedSlots));
    } catch (NodeOperationException error) {
      failUnlessLossAllowed(error);
    }
    return true;
  }

  @Override
  public void cancel() {
    try {
      for (LogicalSlot slot : activatedSlots) {
        writer.execute(
            cluster,
            target,
            new LogicalSlotRules.Drop(slot.name(), "its switchover was not completed"),
            TIMEOUT);
      }
    } catch (NodeOperationException error) {
      errors.failed("drop the logical slots of an incomplete switchover", error);
    }
  }

  @Override
  public void complete() {
    try {
      for (LogicalSlot slot : preservedSlots) {
        writer.dropWithConsumer(cluster, primary, slot, "it has moved to the new primary");
      }
    } catch (NodeOperationException error) {
      errors.failed("drop the logical slots of the former primary", error);
    }
    for (LogicalSlot slot : activatedSlots) {
      if (slot.is(LogicalSlot.Flag.FAILOVER)) {
        try (Connection replicationConnection = connections.openReplicationConnection(target)) {
          LogicalSlotSql.markFailover(replicationConnection, slot, TIMEOUT);
        } catch (SQLException error) {
          errors.failed("restore the failover option of a logical slot", error);
        }
      }
    }
  }

  @Override
  public void close() {
    onClose.run();
  }

  private LogicalSlotRules loadRules() throws NodeOperationException {
    List<LogicalSlot> originalSlots = writer.sql().run(primary, LogicalSlotSql::read).originals();
    return new LogicalSlotRules(
        originalSlots,
        originalSlots.isEmpty()
            ? LogicalSlotState.NONE
            : writer.sql().run(target, LogicalSlotSql::read));
  }

  private void rejectSlotLoss(List<String> slots) throws NodeOperationException {
    if (!slots.isEmpty() && !lossAllowed) {
      throw new NodeOperationException(
          false,
          "%s would lose these logical slots in a switchover: %s; try again later, or override %s"
              .formatted(
                  target.name(),
                  String.join(", ", slots),
                  SwitchoverChecks.LOGICAL_SLOT_LOSS.id()));
    }
  }

  private void failUnlessLossAllowed(NodeOperationException error) throws NodeOperationException {
    if (!lossAllowed) {
      throw new NodeOperationException(
          false, "cannot move the logical slots: " + error.reason(), error);
    }
    errors.failed("move a logical slot", error);
  }
}
