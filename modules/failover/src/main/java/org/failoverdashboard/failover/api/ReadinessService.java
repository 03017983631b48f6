package org.failoverdashboard.failover.api;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Whether the program could act now, as it was tried without effect lately. */
public interface ReadinessService {
  /** Answered from memory; empty until the cluster's servers were asked for the first time. */
  Optional<Readiness> of(ClusterId cluster);

  /**
   * Asks its servers now, unless that was done a moment ago; what is remembered while they are not
   * to be held up.
   */
  Optional<Readiness> now(ClusterId cluster) throws InterruptedException;

  /** What was found last of every cluster that was asked. */
  List<Readiness> all();

  /** The id of each check there is. */
  List<String> checks();
}
