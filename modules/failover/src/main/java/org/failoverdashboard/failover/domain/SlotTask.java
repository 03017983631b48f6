package org.failoverdashboard.failover.domain;

import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.regions.api.inventory.Node;

/** An idempotent maintenance action on a replication slot. */
public sealed interface SlotTask {
  /** The server whose slot it is. */
  Node on();

  String slot();

  /** A slot for a standby, keeping WAL from now on. */
  record Create(Node on, String slot, Node reader) implements SlotTask {}

  /** A copy of a WAL consumer's slot, on a standby. */
  record CreateCopy(Node on, String slot) implements SlotTask {}

  /** A WAL consumer's slot on a new primary, at the position of its copy. */
  record Activate(Node on, String slot) implements SlotTask {}

  /** Releases the WAL that the slot's standby has flushed. */
  record Advance(Node on, String slot, Lsn to) implements SlotTask {}

  /** Drops and recreates the slot. */
  record Renew(Node on, String slot, String reason) implements SlotTask {}

  /**
   * Drops the slot.
   *
   * @param overLimit whether its standby still needs it, but it retains more than the policy allows
   */
  record Drop(Node on, String slot, String reason, boolean overLimit) implements SlotTask {
    public Drop(Node node, String slot, String reason) {
      this(node, slot, reason, false);
    }
  }

  /** Warns of an inactive slot that retains much WAL or holds back VACUUM. */
  record Warn(Node on, String slot, String reason) implements SlotTask {}
}
