package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.domain.StandbyNameResolver.Named;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how nodes are matched to {@code synchronous_standby_names}. */
class StandbyNameResolverTest {
  /** Neither this node nor the primary reports a name, so neither contradicts the pattern. */
  @Test
  void infersUnknownNameFromOtherStandbys() {
    TestCluster cluster =
        new TestCluster()
            .withoutNodes("alpha", "beta", "gamma")
            .withNode("billing-1")
            .withNode("billing-2")
            .withNode("billing-3")
            .withPrimary("billing-3")
            .standbyNames("ANY 1 (pg1, pg2, pg3)")
            .withReceiverName("billing-2", "pg2")
            .writes("billing-3", 1000)
            .streams("billing-2", 1000);
    ClusterObservations observations = cluster.observations();

    assertThat(
            StandbyNameResolver.of(
                observations.node(cluster.node("billing-1").id()).orElseThrow(), observations))
        .isEqualTo("pg1");
  }

  static Stream<Arguments> noPatternCases() {
    return Stream.of(
        Arguments.of(
            "two different patterns",
            List.of(new Named("db-2", "pg2"), new Named("db-3", "standby3"))),
        Arguments.of("the pattern does not fit this node", List.of(new Named("x-2", "pg2"))),
        Arguments.of("node and name have nothing in common", List.of(new Named("db", "main"))));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("noPatternCases")
  void infersNoNameWithoutCommonPattern(String description, List<Named> otherStandbys) {
    assertThat(StandbyNameResolver.likelyNames("db-1", otherStandbys))
        .containsExactly("db-1", "db_1");
  }

  @Test
  void cascadingStandbyWithSharedNameDoesNotConfirmCommits() {
    TestCluster cluster =
        new TestCluster()
            .standbyNames("ANY 2 (shared)")
            .withReceiverName("beta", "shared")
            .withReceiverName("gamma", "shared")
            .sendsTo("alpha", 1, "shared", "quorum")
            .cascadesTo("beta", 1000, "shared")
            .streams("gamma", 1000, 1, "beta");

    assertThat(commitWaitReason(cluster))
        .contains("would wait for 2 synchronous standbys and have 1");
  }

  @Test
  void directStandbyConfirmsDespiteCascadingReceiverWithSameName() {
    TestCluster cluster =
        new TestCluster()
            .standbyNames("ANY 1 (gamma)")
            .sendsTo("alpha", 1, "gamma", "quorum")
            .cascadesTo("beta", 1000, "gamma")
            .streams("gamma", 1000);

    assertThat(commitWaitReason(cluster)).isEmpty();
  }

  private static Optional<String> commitWaitReason(TestCluster cluster) {
    return SynchronousQuorumCheck.whyPrimaryWaits(cluster.snapshot(), cluster.node("alpha").id());
  }
}
