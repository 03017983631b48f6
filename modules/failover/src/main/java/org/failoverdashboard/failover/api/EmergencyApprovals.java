package org.failoverdashboard.failover.api;

import java.util.Optional;
import org.failoverdashboard.core.api.EmergencyApproval;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Offers the failovers that need approval while this instance lacks the control database. */
public interface EmergencyApprovals {
  /** Returns empty unless only a standby that needs approval can take over. Contacts no server. */
  Optional<EmergencyApproval> pending(ClusterId cluster);
}
