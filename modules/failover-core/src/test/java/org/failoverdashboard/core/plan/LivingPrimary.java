package org.failoverdashboard.core.plan;

import java.util.UUID;
import org.failoverdashboard.core.TestCluster;

/** A cluster in which all is well, and a switchover of it to beta among pretended servers. */
abstract class LivingPrimary {
  final TestCluster cluster = TestCluster.healthy();
  final LivingWorld world = new LivingWorld(cluster);
  final FakeTime time = new FakeTime();

  Switchover switchover() {
    FailoverClaim claim =
        new FailoverClaim(
            new UUID(0, 7), new UUID(0, 8), 8, cluster.topology(), 1, cluster.node("beta").id());
    Failover failover =
        new Failover(claim, world, world, world, world, world, time, StepTimeouts.DEFAULT);
    return new Switchover(claim, cluster.node("beta"), world, world, failover, time);
  }
}
