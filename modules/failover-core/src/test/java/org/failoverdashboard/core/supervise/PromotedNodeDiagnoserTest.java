package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code beta} was to become the primary; is it dead? */
class PromotedNodeDiagnoserTest {
  static Stream<Arguments> diagnosisCases() {
    return Stream.of(
        Arguments.of(
            "it refuses, and who answers since gets nothing",
            TestCluster.deadPrimary().refuses("beta").receivesNothing("gamma", 1000),
            Kind.PRIMARY_DEAD),
        Arguments.of(
            "it refuses, and who answers since streams from another",
            TestCluster.deadPrimary().refuses("beta").streams("gamma", 1000, 1, "alpha"),
            Kind.PRIMARY_DEAD),
        Arguments.of(
            "it refuses, and a standby streams from it",
            TestCluster.deadPrimary().refuses("beta").streams("gamma", 1000, 1, "beta"),
            Kind.PRIMARY_SUSPECTED),
        Arguments.of(
            "it refuses, and a standby streams from an unknown upstream",
            TestCluster.deadPrimary().refuses("beta").streams("gamma", 1000, 1, null),
            Kind.PRIMARY_SUSPECTED),
        Arguments.of(
            "it refuses, and no other node was probed since",
            TestCluster.deadPrimary().refuses("beta"),
            Kind.PRIMARY_SUSPECTED),
        Arguments.of(
            "no node responds: this instance may be isolated",
            TestCluster.deadPrimary().refuses("beta").refuses("gamma"),
            Kind.PRIMARY_SUSPECTED),
        Arguments.of(
            "it is silent",
            TestCluster.deadPrimary()
                .fails("beta", FailureKind.TIMED_OUT)
                .receivesNothing("gamma", 1000),
            Kind.PRIMARY_SUSPECTED),
        Arguments.of(
            "it was never seen",
            new TestCluster().refuses("alpha").receivesNothing("gamma", 1000),
            Kind.UNKNOWN));
  }

  @ParameterizedTest(name = "{0}: {2}")
  @MethodSource("diagnosisCases")
  void diagnosesAPromotedNodeLikeAPrimary(String description, TestCluster cluster, Kind expected) {
    SupervisorFixture fixture = new SupervisorFixture(cluster);

    ClusterObserved observed =
        PromotedNodeDiagnoser.diagnose(fixture, fixture.observed(), cluster.node("beta").id());

    assertThat(observed.diagnosis().kind()).isEqualTo(expected);
    assertThat(observed.observations().cluster().primary()).isEqualTo(cluster.node("beta").id());
  }
}
