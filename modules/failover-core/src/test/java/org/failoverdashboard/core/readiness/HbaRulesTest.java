package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.readiness.TestClients.SHOP;
import static org.failoverdashboard.core.readiness.TestClients.application;
import static org.failoverdashboard.core.readiness.TestClients.stream;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.TrackedDependent.DependentStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks whom a standby would admit as the primary. */
class HbaRulesTest {
  private static final String REJECT_ALL = "host all all all reject";

  private final TestCluster cluster = TestCluster.healthy();
  private final Answers servers = new Answers(cluster);

  @ParameterizedTest
  @CsvSource({
    "host shop app 10.0.1.0 255.255.255.0 scram-sha-256, ''",
    "hostssl all all all md5, ''",
    "hostnogssenc all all all trust, ''",
    "host wiki all all reject; host all all all scram-sha-256; host all all all reject, ''",
    "host wiki wiki 10.0.1.0 255.255.255.0 scram-sha-256, clients-refused",
    "host shop wiki all scram-sha-256, clients-refused",
    "host sameuser all all scram-sha-256, clients-refused",
    "host replication all all scram-sha-256, clients-refused",
    "host shop app 10.0.2.0 255.255.255.0 scram-sha-256, clients-refused",
    "hostnossl all all all scram-sha-256, clients-refused",
    "hostgssenc all all all gss, clients-refused",
    "host all app all reject; host all all all scram-sha-256, clients-refused",
    "hostssl all all all cert, client-access-checks",
    "host all all samenet scram-sha-256, client-access-checks",
    "host samerole all all scram-sha-256, client-access-checks",
    "host all all app1.example reject; host all all all scram-sha-256, client-access-checks"
  })
  void comparesUserDatabaseAddressEncryptionAndMethod(String entries, String check) {
    Readiness readiness =
        servers
            .connected(SHOP)
            .hba("alpha", "host all all all scram-sha-256")
            .hba("beta", entries)
            .readiness();

    assertThat(
            Stream.concat(readiness.findings().stream(), readiness.unverified().stream())
                .map(Finding::check)
                .collect(Collectors.joining()))
        .isEqualTo(check);
  }

  @ParameterizedTest
  @CsvSource({"app1.example, 0", "samenet, 1"})
  void sameEntryAsOnThePrimaryIsVerifiedUnlessItDependsOnTheHost(String address, int doubts) {
    String entry = "host all all " + address + " md5";
    servers.connected(SHOP).hba("alpha", entry).hba("beta", entry);

    assertThat(servers.readiness().unverified()).hasSize(doubts);
  }

  @Test
  void checksAnIdleApplicationWhileThePrimaryAdmitsIt() {
    servers.remembers(SHOP, DependentStatus.IDLE).hba("beta", REJECT_ALL);
    assertThat(servers.findings("clients-refused"))
        .flatMap(Finding::candidates)
        .containsExactly("beta");

    assertThat(servers.hba("alpha", REJECT_ALL).findings("clients-refused")).isEmpty();
  }

  @Test
  void ignoresHbaOfNonPromotableStandby() {
    servers.connected(SHOP, stream("beta", "", "10.0.0.2")).hba("gamma", REJECT_ALL);
    assertThat(servers.findings())
        .containsExactlyInAnyOrder("standby-refused gamma", "clients-refused gamma");

    cluster.neverPromote("gamma");
    assertThat(servers.findings()).doesNotContain("standby-refused gamma", "clients-refused gamma");
  }

  @Test
  void rejectedClientsAreClusterWideFindingOnlyIfNoCandidateAdmitsThem() {
    servers.connected(SHOP, application("app", "shop", "127.0.0.1")).hba("beta", REJECT_ALL);
    assertThat(servers.findings()).containsExactly("clients-refused beta");

    assertThat(servers.hba("gamma", REJECT_ALL).findings()).containsExactly("clients-refused");
  }

  @ParameterizedTest
  @CsvSource({
    "host replication all db9.example reject; host replication all all md5, 0",
    "host replication barman all md5, 1",
    "host all all all md5, 1"
  })
  void standbyNeedsAReplicationEntryForItsUser(String entries, int findings) {
    servers.connected(stream("gamma", "", "10.0.0.3")).hba("beta", entries);

    assertThat(servers.findings("standby-refused")).hasSize(findings);
  }

  @ParameterizedTest
  @CsvSource({"5, ''", "7, ' and 2 more'"})
  void findingListsAtMostFiveRejectedClients(int clients, String suffix) {
    servers.hba("beta", REJECT_ALL);
    for (int client = 1; client <= clients; client++) {
      servers.connected(application("app", "shop", "10.0.1." + client));
    }

    assertThat(servers.findings("clients-refused").getFirst().consequence())
        .startsWith("beta would reject user app on database shop from 10.0.1.1, ")
        .endsWith("10.0.1.5" + suffix + " after its promotion.");
  }
}
