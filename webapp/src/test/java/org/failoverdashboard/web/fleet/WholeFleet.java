package org.failoverdashboard.web.fleet;

import org.junit.jupiter.api.AfterEach;

/** Tests of the one fleet, each of which leaves it whole. */
abstract class WholeFleet {
  final Fleet fleet = Fleet.get();
  final Await await = fleet.await();

  @AfterEach
  void leaveWhole() {
    fleet.heal();
  }
}
