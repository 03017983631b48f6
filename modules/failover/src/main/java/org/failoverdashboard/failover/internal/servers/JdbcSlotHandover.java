package org.failoverdashboard.failover.internal.servers;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.SlotHandover;
import org.failoverdashboard.core.slots.LogicalSlot;
import org.failoverdashboard.core.slots.LogicalSlotRules;
import org.failoverdashboard.core.slots.LogicalSlotState;
import org.failoverdashboard.core.supervise.SupervisorContext.ErrorListener;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Moves the logical slots of one switchover. It needs no rollback: the primary's slots are
 * unchanged until the end, and {@link LogicalSlotReconciler} drops activated slots from a standby.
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
  private final List<LogicalSlot> activated = new ArrayList<>();
  private List<LogicalSlot> preserved = List.of();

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
    LogicalSlotRules before = read();
    rejectLoss(before.losses());
    if (before.originals().isEmpty()) {
      return;
    }
    for (LogicalSlotRules.Task task : before.tasks(0)) {
      if (task instanceof LogicalSlotRules.Drop || task instanceof LogicalSlotRules.Advance) {
        try {
          writer.execute(cluster, target, task, TIMEOUT);
        } catch (NodeOperationException error) {
          failUnlessLossAllowed(error);
          break;
        }
      }
    }
    for (LogicalSlot slot : read().activatable()) {
      try {
        writer.activate(cluster, target, slot);
        activated.add(slot);
      } catch (NodeOperationException error) {
        failUnlessLossAllowed(error);
      }
    }
  }

  @Override
  public boolean stopConsumers() throws NodeOperationException {
    LogicalSlotRules now = read();
    preserved = now.preserved();
    rejectLoss(
        now.originals().stream()
            .filter(slot -> !preserved.contains(slot))
            .map(LogicalSlot::name)
            .toList());
    if (preserved.isEmpty()) {
      return false;
    }
    try {
      writer.sql().on(primary, session -> LogicalSlotSql.stopConsumers(session, preserved));
    } catch (NodeOperationException error) {
      failUnlessLossAllowed(error);
    }
    return true;
  }

  @Override
  public void complete() {
    try {
      for (LogicalSlot slot : preserved) {
        writer.dropOriginal(cluster, primary, slot);
      }
    } catch (NodeOperationException error) {
      errors.failed("drop the logical slots of the former primary", error);
    }
    for (LogicalSlot slot : activated) {
      if (slot.is(LogicalSlot.Flag.FAILOVER)) {
        try (Connection replication = connections.openReplicationConnection(target)) {
          LogicalSlotSql.markFailover(replication, slot, TIMEOUT);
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

  private LogicalSlotRules read() throws NodeOperationException {
    List<LogicalSlot> originals = writer.sql().on(primary, LogicalSlotSql::read).originals();
    return new LogicalSlotRules(
        originals,
        originals.isEmpty()
            ? LogicalSlotState.NONE
            : writer.sql().on(target, LogicalSlotSql::read));
  }

  private void rejectLoss(List<String> slots) throws NodeOperationException {
    if (!slots.isEmpty() && !lossAllowed) {
      throw new NodeOperationException(
          false,
          "%s would lose these logical slots in a switchover: %s; try again later, or override %s"
              .formatted(target.name(), String.join(", ", slots), LogicalSlotRules.LOSS));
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
