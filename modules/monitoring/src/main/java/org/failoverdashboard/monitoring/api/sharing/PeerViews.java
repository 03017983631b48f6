package org.failoverdashboard.monitoring.api.sharing;

import java.util.List;

/** Provides the other instances' views of the clusters from memory. */
public interface PeerViews {
  /** Returns the latest unexpired view for each instance and cluster. */
  List<PeerView> all();

  /** Signals that another instance's view is new or has changed. */
  record PeerViewChanged(PeerView sight) {}
}
