package org.failoverdashboard.monitoring.api.sharing;

import java.util.List;

/** Provides the other instances' views of the clusters from memory. */
public interface Sights {
  /** Returns the latest unexpired view for each instance and cluster. */
  List<Sight> all();

  /** Signals that another instance's view is new or has changed. */
  record SightChanged(Sight sight) {}
}
