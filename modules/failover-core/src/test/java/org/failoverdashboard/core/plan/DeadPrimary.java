package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;

/** A cluster whose primary is dead, and a failover of it among pretended servers. */
abstract class DeadPrimary {
  /** The old primary is watched twice while the others follow. */
  static final StepTimeouts STEP_TIMEOUTS =
      new StepTimeouts(
          Duration.ofSeconds(1),
          Duration.ofSeconds(3),
          Duration.ofSeconds(20),
          Duration.ofSeconds(10),
          Duration.ofMillis(400),
          StepTimeouts.DEFAULT.gateLease());

  final TestCluster cluster = TestCluster.deadPrimary();
  final FakeWorld world = new FakeWorld(cluster);
  final FakeTime time = new FakeTime();

  DeadPrimary() {
    time.step = Duration.ofNanos(1);
  }

  /** An earlier leader detached both standbys, and then stopped. */
  void detachBothStandbys() {
    for (String name : List.of("beta", "gamma")) {
      world.server(name).upstream = "";
      world.storedUpstreams.put(cluster.node(name).id(), "host=alpha");
    }
  }

  Failover failover() {
    return failover(world);
  }

  Failover failover(FakeWorld in) {
    return failover(cluster, in);
  }

  Failover failover(TestCluster testCluster, FakeWorld in) {
    return new Failover(claim(testCluster), in, in, in, in, in, time, STEP_TIMEOUTS);
  }

  static FailoverClaim claim(TestCluster testCluster) {
    return new FailoverClaim(new UUID(0, 7), new UUID(0, 8), 8, testCluster.topology(), 1);
  }
}
