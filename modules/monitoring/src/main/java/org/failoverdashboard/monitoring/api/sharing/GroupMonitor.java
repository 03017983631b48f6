package org.failoverdashboard.monitoring.api.sharing;

import java.util.Optional;
import org.failoverdashboard.common.GroupStatus;

/** Reports on the group to which this instance belongs. */
public interface GroupMonitor {
  /** Returns empty for a single instance or an external control database. Does not block. */
  Optional<GroupStatus> status();
}
