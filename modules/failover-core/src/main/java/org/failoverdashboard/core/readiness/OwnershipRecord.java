package org.failoverdashboard.core.readiness;

import java.util.Set;
import java.util.UUID;

/**
 * This installation's record of its ownership of a cluster.
 *
 * @param installation its id
 * @param taken the number of its last takeover; 0 if none
 * @param fresh the takeover is so recent that the previous owner may not have noticed
 * @param acted it has started a failover or switchover, or is about to
 * @param acting one of its instances is running one now
 * @param predecessors its ids before each recovery of its group
 */
public record OwnershipRecord(
    UUID installation,
    int taken,
    boolean fresh,
    boolean acted,
    boolean acting,
    Set<UUID> predecessors) {
  /** Returns the record for a cluster that the installation has never changed or taken over. */
  public static OwnershipRecord of(UUID installationId) {
    return of(installationId, Set.of());
  }

  public static OwnershipRecord of(UUID installationId, Set<UUID> predecessors) {
    return new OwnershipRecord(installationId, 0, false, false, false, predecessors);
  }

  /** Returns whether this installation or a predecessor wrote the marker. */
  boolean owns(OwnershipMarker marker) {
    return installation.equals(marker.installation()) || inherits(marker);
  }

  boolean inherits(OwnershipMarker marker) {
    return predecessors.contains(marker.installation());
  }

  /** Returns this record as it is when an operation starts. */
  public OwnershipRecord aboutToAct() {
    return new OwnershipRecord(installation, taken, fresh, true, true, predecessors);
  }
}
