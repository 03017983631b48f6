package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whom a standby would let in, were it the primary. */
class HbaRulesTest {
  private final TestCluster cluster = TestCluster.healthy();
  private final Answers servers =
      new Answers(cluster)
          .removeFacts("alpha", Kind.SENDER)
          .addFact("alpha", Kind.SENDER, "beta", "streaming", "10.0.0.2")
          .addFact("alpha", Kind.SENDER, "gamma", "streaming", "10.0.0.3");

  @Test
  void ignoresHbaOfNonPromotableStandby() {
    servers
        .addFact("alpha", Kind.CLIENT, "10.0.1.1", "", "")
        .addFact("gamma", Kind.CLIENT_RULE, "all", "", "")
        .addFact("gamma", Kind.REPLICATION_RULE, "all", "", "");
    assertThat(servers.findings())
        .containsExactlyInAnyOrder("standby-refused gamma", "clients-refused gamma");

    cluster.neverPromote("gamma");
    assertThat(servers.findings()).doesNotContain("standby-refused gamma", "clients-refused gamma");
  }

  /** Those on the primary's own host would not come from there. */
  @Test
  void rejectedClientsAreClusterWideFindingOnlyIfNoCandidateAdmitsThem() {
    servers
        .addFact("alpha", Kind.CLIENT, "10.0.1.1", "", "")
        .addFact("alpha", Kind.CLIENT, "127.0.0.1", "", "")
        .addFact("beta", Kind.CLIENT_RULE, "all", "", "");

    assertThat(servers.findings()).containsExactly("clients-refused beta");

    servers.addFact("gamma", Kind.CLIENT_RULE, "all", "", "");
    assertThat(servers.findings()).containsExactly("clients-refused");
  }

  /** Whom the name means only the server knows. */
  @Test
  void rejectEntryByHostNameIsAssumedNotToMatch() {
    servers
        .addFact("beta", Kind.REPLICATION_RULE, "db9.example", "", "")
        .addFact("beta", Kind.REPLICATION_RULE, "10.0.0.0", "255.0.0.0", "md5");

    assertThat(servers.findings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"5, ''", "7, ' and 2 more'"})
  void findingListsAtMostFiveRejectedClients(int clients, String suffix) {
    servers.addFact("beta", Kind.CLIENT_RULE, "all", "", "");
    for (int client = 1; client <= clients; client++) {
      servers.addFact("alpha", Kind.CLIENT, "10.0.1." + client, "", "");
    }

    assertThat(servers.findings("clients-refused"))
        .extracting(Finding::consequence)
        .containsExactly(
            "beta would reject clients from 10.0.1.1, 10.0.1.2, 10.0.1.3, 10.0.1.4,"
                + " 10.0.1.5"
                + suffix
                + " after its promotion.");
  }
}
