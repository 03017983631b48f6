package org.failoverdashboard.web.fleet;

import org.junit.jupiter.api.AfterEach;

/** The base of tests that share the fleet and must leave it healthy. */
abstract class FleetTestBase {
  final InstanceFleet fleet = InstanceFleet.get();

  @AfterEach
  void leaveWhole() {
    fleet.heal();
  }
}
