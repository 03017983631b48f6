package org.failoverdashboard.bench.regions;

/** What replicates the control database in a three-region benchmark. */
interface ControlPlane {
  /** Starts it for the first time, with an instance in each region. */
  void create();

  /** Starts what {@code stop-control-plane} has stopped. */
  void restart(int region);

  boolean hasTwoStandbys();

  boolean hasPrimary(int region);

  /** Whether the promotion in this region has ended. */
  boolean acceptsWrites(int region);

  void requestSwitchover(int region);

  /**
   * The longest acceptable outage of a cluster whose primary is lost together with the control
   * primary.
   */
  int targetSeconds();
}
