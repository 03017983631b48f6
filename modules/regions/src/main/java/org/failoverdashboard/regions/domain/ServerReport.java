package org.failoverdashboard.regions.domain;

import java.util.List;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.regions.api.postgres.ServerIdentity;

/**
 * What a server reports when an edit is planned.
 *
 * @param standbyNames its {@code synchronous_standby_names}
 * @param streaming the application names that stream from it
 * @param ownSlot its {@code primary_slot_name}; may be empty
 */
public record ServerReport(
    ServerIdentity identity,
    boolean inRecovery,
    String standbyNames,
    List<String> streaming,
    String ownSlot,
    List<Slot> slots) {
  public ServerReport {
    streaming = List.copyOf(streaming);
    slots = List.copyOf(slots);
  }

  /**
   * @param awaited whether a user's {@code synchronized_standby_slots} lists it
   */
  public record Slot(String name, boolean logical, boolean active, boolean awaited) {}

  boolean isFenced() {
    return ManagedStandbyNames.isFence(standbyNames);
  }

  boolean acceptsWrites() {
    return !inRecovery && !isFenced();
  }

  boolean hasManagedList() {
    return ManagedStandbyNames.isManaged(standbyNames);
  }
}
