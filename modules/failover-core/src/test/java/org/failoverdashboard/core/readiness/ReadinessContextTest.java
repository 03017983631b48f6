package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Who streams from whom, and who is left to be promoted. */
class ReadinessContextTest {
  private final TestCluster cluster = TestCluster.healthy();
  private final Answers servers = new Answers(cluster);

  @Test
  void standbyListedOnlyByAnotherStandbyIsCascaded() {
    betaStreamsFrom("another-address")
        .removeFacts("alpha", Kind.SENDER)
        .addFact("alpha", Kind.SENDER, "gamma", "streaming", "")
        .addFact("gamma", Kind.SENDER, "beta", "streaming", "");

    assertThat(servers.findings()).contains("cascaded beta");
  }

  @Test
  void unrelatedReceiverWithSameNameDoesNotImplyCascade() {
    servers.addFact("gamma", Kind.SENDER, "beta", "streaming", "");

    assertThat(servers.findings("cascaded")).isEmpty();
  }

  /** As through a tunnel that begins on its own host. */
  @Test
  void standbyIsNeverItsOwnUpstream() {
    assertThat(betaStreamsFrom("beta").findings("cascaded")).isEmpty();
  }

  /** It is dead by then, and what it was last seen to hold still counts. */
  @Test
  void primaryRejectingConnectionsDoesNotHideFailoverBlockers() {
    servers.refusesConnection("alpha", "28P01").set("beta", "allow_alter_system", "off");

    assertThat(servers.findings()).contains("loss-not-allowed");
  }

  @ParameterizedTest
  @EnumSource(Severity.class)
  void onlyHighestSeverityBlocksPromotion(Severity severity) {
    ReadinessContext context =
        ReadinessContext.create(
                cluster.snapshot(),
                new DeploymentFacts(true, true, true, null, null),
                servers.ownership())
            .withFindings(
                List.of(
                    new Finding(
                        ReadinessTable.find("recovery-target").orElseThrow(),
                        severity,
                        "beta",
                        "It is so.")));

    assertThat(context.blocksPromotion(cluster.node("beta")))
        .isEqualTo(severity == Severity.FORBIDS_BOTH);
  }

  private Answers betaStreamsFrom(String host) {
    return servers
        .removeFacts("beta", Kind.RECEIVER)
        .addFact("beta", Kind.RECEIVER, "beta", host, "5432");
  }
}
