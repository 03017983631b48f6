package org.failoverdashboard.core.supervise.fleet;

import java.util.List;
import java.util.Set;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Stores and reads the instances' votes on a primary's health. */
public interface Voters {
  /**
   * Casts this instance's vote and returns all recent votes, including it.
   *
   * @param primaryId the current or intended primary; votes on other nodes are ignored
   */
  List<InstanceVote> castAndRead(ClusterId cluster, NodeId primaryId, Diagnosis diagnosis)
      throws FailoverLogException;

  /** Returns the clusters whose primary another instance has recently voted down. */
  Set<ClusterId> suspected() throws FailoverLogException;
}
