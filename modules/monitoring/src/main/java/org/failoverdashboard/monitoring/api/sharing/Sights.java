package org.failoverdashboard.monitoring.api.sharing;

import java.util.List;

/** What the other observers see, answered from memory; empty while nothing is heard of them. */
public interface Sights {
  /** The newest of each observer and cluster that was heard lately. */
  List<Sight> all();

  /** Another observer sees something else than before, or was heard for the first time. */
  record SightChanged(Sight sight) {}
}
