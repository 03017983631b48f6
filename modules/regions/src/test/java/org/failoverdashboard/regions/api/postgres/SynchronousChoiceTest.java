package org.failoverdashboard.regions.api.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SynchronousChoiceTest {
  private static final SynchronousChoice REGION =
      new SynchronousChoice(SynchronousGoal.REGION, null, null);
  private static final SynchronousChoice REGION_OR_CONTINUE =
      new SynchronousChoice(SynchronousGoal.REGION, NoStandbyAction.CONTINUE, null);

  private static Node node(int number, String region) {
    NodeId id = new NodeId(new UUID(0, number));
    HostPort address = new HostPort("db" + number, 5432);
    return new Node(id, "n" + number, region, address, address, Promotion.ALLOWED, 0, false);
  }

  private static Cluster cluster(String... regions) {
    List<Node> nodes =
        IntStream.range(0, regions.length).mapToObj(i -> node(i, regions[i])).toList();
    return new Cluster(
        new ClusterId(new UUID(1, 1)),
        "orders",
        Policy.DEFAULT,
        nodes,
        1,
        nodes.getFirst().id(),
        false,
        1);
  }

  @Test
  void regionGoalAcrossTwoRegionsNeedsChoiceOnce() {
    Cluster cluster = cluster("eu", "eu", "us");

    assertThatThrownBy(() -> REGION.requireComplete(cluster)).hasMessageContaining("on_no_standby");
    assertThatNoException()
        .isThrownBy(() -> {
          REGION_OR_CONTINUE.requireComplete(cluster);
          REGION.requireComplete(REGION_OR_CONTINUE.applyTo(cluster));
          REGION.requireComplete(cluster("eu", "us", "ap"));
        });
  }

  private static SynchronousChoice bounded(@Nullable Long limitBytes) {
    return new SynchronousChoice(SynchronousGoal.BOUNDED, null, limitBytes);
  }

  @Test
  void boundedGoalKeepsItsLimitUntilAnotherGoalIsChosen() {
    Cluster cluster = cluster("eu", "eu", "us");
    Cluster limited = bounded(1L << 20).applyTo(cluster);

    assertThat(bounded(null).applyTo(cluster).policy().maxLossBytes()).isEqualTo(16 << 20);
    assertThat(limited.policy().maxLossBytes()).isEqualTo(1 << 20);
    assertThat(bounded(null).applyTo(limited)).isEqualTo(limited);
    assertThat(SynchronousChoice.DEFAULT.applyTo(limited)).isEqualTo(limited);
    assertThat(REGION.applyTo(limited).policy().maxLossBytes()).isZero();
  }

  @Test
  void refusesALimitThatDoesNotSuitTheGoal() {
    Cluster cluster = cluster("eu", "eu", "us");
    Cluster tinyLoss = cluster.with(Policy.DEFAULT.with(PolicyField.MAX_LOSS_BYTES, 1L));

    assertThatThrownBy(() -> bounded(0L).applyTo(cluster)).hasMessageContaining("at least 65536");
    assertThatThrownBy(() -> bounded(null).applyTo(tinyLoss))
        .hasMessageContaining("at least 65536");
    assertThatThrownBy(() -> bounded(Long.MAX_VALUE).applyTo(cluster))
        .hasMessageContaining("at most");
    assertThatThrownBy(() -> new SynchronousChoice(null, null, 1L << 20).applyTo(cluster))
        .hasMessageContaining("only to the goal bounded");
  }

  @Test
  void regionGoalNeedsSecondRegion() {
    assertThatThrownBy(() -> REGION_OR_CONTINUE.requireComplete(cluster("eu", "eu", "eu")))
        .hasMessageContaining("use the goal node");
  }
}
