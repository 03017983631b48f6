package org.failoverdashboard.regions.api.policy;

/** Where a node runs. */
public interface Placement {
  String name();

  String region();

  String failureDomain();
}
