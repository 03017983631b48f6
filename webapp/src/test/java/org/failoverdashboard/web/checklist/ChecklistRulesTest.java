package org.failoverdashboard.web.checklist;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.FailoverVerdict;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.PromotionForecast.PromotionMode;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.failover.api.FailureScope;
import org.failoverdashboard.web.checklist.ChecklistRules.ClusterFacts;
import org.failoverdashboard.web.checklist.ChecklistRules.InstallationFacts;
import org.failoverdashboard.web.https.ServedCertificate;
import org.failoverdashboard.web.operations.FailureCoverage;
import org.failoverdashboard.web.operations.ReadinessResource.ReadinessItem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChecklistRulesTest {
  private static final Instant NOW = Instant.parse("2030-01-10T00:00:00Z");
  private static final NotificationChannel CHANNEL =
      new NotificationChannel(
          new UUID(0, 1), "chat", ChannelType.WEBHOOK, "", NOW, null, 0, null, null);

  @Test
  void newInstallationHasEveryItemOpenWithAFix() {
    assertThat(ChecklistRules.ofInstallation(installation(1, null, false), NOW))
        .allMatch(it -> !it.done() && it.fix() != null)
        .extracting(ChecklistItem::id)
        .containsExactly(
            "redundancy",
            "https",
            "node-tls",
            "public-url",
            "notifications",
            "backup",
            "accounts",
            "prometheus");
  }

  @ParameterizedTest
  @CsvSource({
    "false, false, 1, true, your certificate",
    "true, true, 1, true, your certificate",
    "true, false, 1, false, self-signed",
    "false, true, -1, false, not valid now",
    "false, true, 99, false, not valid now"
  })
  void httpsNeedsAValidCertificateThatWasNotGenerated(
      boolean selfSigned, boolean configured, int daysLeft, boolean done, String finding) {
    Instant until = NOW.plus(Duration.ofDays(daysLeft));
    ServedCertificate served =
        new ServedCertificate("CN=ca", selfSigned, until.minus(Duration.ofDays(90)), until);

    ChecklistItem item =
        ChecklistRules.ofInstallation(installation(1, served, configured), NOW).get(1);

    assertThat(item.done()).isEqualTo(done);
    assertThat(item.finding())
        .contains(finding, "CN=ca", "until " + until.toString().substring(0, 10));
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1, true",
    "2, 1, false",
    "2, 2, true",
    "1, 3, false",
    "2, 3, true",
    "4, 3, false"
  })
  void quorumMustBePossibleAndLetNoneOfThreeDecideAlone(int votes, int instances, boolean done) {
    assertThat(ChecklistRules.ofCluster(cluster(true, votes), installation(instances, null, false)))
        .allMatch(it -> it.done() == (done || !it.id().equals("quorum")))
        .extracting(ChecklistItem::id)
        .containsExactly("protection", "quorum", "clients", "wal-archive", "drill");
  }

  private static InstallationFacts installation(
      int instances, @Nullable ServedCertificate served, boolean configured) {
    return new InstallationFacts(
        null,
        instances,
        served,
        configured,
        "prefer",
        false,
        false,
        List.of(),
        List.of(),
        null,
        null);
  }

  @Test
  void oldBackupUntestedChannelAndGroupWarningAreOpen() {
    assertThat(open(List.of(), List.of(), NOW)).isEmpty();
    assertThat(
            open(
                List.of("Several members are in a."),
                List.of("chat"),
                NOW.minus(Duration.ofDays(3))))
        .containsExactly("redundancy", "notifications", "backup");
  }

  @Test
  void readyClusterIsOpenIfALostHostNeedsAnOperator() {
    assertThat(ChecklistRules.ofCluster(cluster(false, 1), installation(3, null, false)))
        .filteredOn(it -> !it.done())
        .extracting(ChecklistItem::finding)
        .containsExactly(
            "The host is lost: it may still accept writes.",
            "One instance alone can confirm a failure.");
  }

  @ParameterizedTest
  @CsvSource({
    "archiving-stopped, wal-archive",
    "archiving-fails, wal-archive",
    "primary-unrouted, clients"
  })
  void findingOpensItsItem(String check, String item) {
    Condition condition = ReadinessTable.find(check).orElseThrow();
    Finding finding = new Finding(condition, condition.severity(), null, "It is broken.");

    assertThat(ChecklistRules.ofCluster(cluster(true, 1, finding), installation(1, null, false)))
        .filteredOn(it -> !it.done())
        .extracting(ChecklistItem::id)
        .containsExactly(item);
  }

  private static List<String> open(List<String> warnings, List<String> untested, Instant backup) {
    GroupStatus group = new GroupStatus(NOW, true, "", warnings, 1, 15, List.of(), true);
    InstallationFacts facts =
        new InstallationFacts(
            group,
            3,
            new ServedCertificate("CN=ca", false, NOW, NOW),
            true,
            "verify-full",
            true,
            true,
            List.of(CHANNEL),
            untested,
            NOW,
            backup);
    return ChecklistRules.ofInstallation(facts, NOW).stream()
        .filter(it -> !it.done())
        .map(ChecklistItem::id)
        .toList();
  }

  private static ClusterFacts cluster(boolean automatic, int instances, Finding... findings) {
    FailureCoverage host =
        new FailureCoverage(
            FailureScope.HOST,
            "The host is lost",
            automatic ? PromotionMode.AUTOMATIC : PromotionMode.MANUAL,
            automatic,
            true,
            "it may still accept writes",
            "",
            "",
            null,
            null);
    FailoverVerdict verdict = new FailoverVerdict(FailoverVerdict.FailoverState.READY, "");
    ReadinessItem readiness =
        new ReadinessItem(
            "crm",
            true,
            false,
            false,
            NOW,
            List.of(findings),
            verdict,
            null,
            List.of(),
            List.of(host),
            null,
            List.of(),
            List.of(),
            null);
    return new ClusterFacts(readiness, instances, true, null, true, NOW);
  }
}
