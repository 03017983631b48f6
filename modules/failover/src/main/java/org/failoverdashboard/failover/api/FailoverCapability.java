package org.failoverdashboard.failover.api;

import java.util.Optional;

/** Reports whether the latest dry run could record a failover in the control database. */
public interface FailoverCapability {
  /** Returns the cached reason why a failover could not be recorded, if any. */
  Optional<String> blocker();
}
