package org.failoverdashboard.monitoring.api.views;

import java.util.List;
import java.util.Optional;

/** Provides the latest cluster views from memory. */
public interface LiveClusterViews {
  List<ClusterView> clusters();

  Optional<ClusterView> cluster(String name);
}
