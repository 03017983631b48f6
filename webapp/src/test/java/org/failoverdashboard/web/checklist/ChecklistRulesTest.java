package org.failoverdashboard.web.checklist;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.core.api.FailoverVerdict;
import org.failoverdashboard.core.api.PromotionForecast.PromotionMode;
import org.failoverdashboard.failover.api.FailureScope;
import org.failoverdashboard.web.checklist.ChecklistRules.ClusterFacts;
import org.failoverdashboard.web.checklist.ChecklistRules.InstallationFacts;
import org.failoverdashboard.web.operations.FailureCoverage;
import org.failoverdashboard.web.operations.ReadinessResource.ReadinessItem;
import org.junit.jupiter.api.Test;

class ChecklistRulesTest {
  private static final Instant NOW = Instant.parse("2030-01-10T00:00:00Z");
  private static final NotificationChannel CHANNEL =
      new NotificationChannel(
          new UUID(0, 1), "chat", ChannelType.WEBHOOK, "", NOW, null, 0, null, null);

  @Test
  void newInstallationHasEveryItemOpenWithAFix() {
    InstallationFacts facts =
        new InstallationFacts(
            null, 1, false, "prefer", false, false, List.of(), List.of(), null, null);

    assertThat(ChecklistRules.ofInstallation(facts, NOW))
        .hasSize(8)
        .allMatch(it -> !it.done() && it.fix() != null);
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
    assertThat(ChecklistRules.ofCluster(cluster(true, 2), true)).allMatch(ChecklistItem::done);
    assertThat(ChecklistRules.ofCluster(cluster(false, 1), true))
        .filteredOn(it -> !it.done())
        .extracting(ChecklistItem::finding)
        .containsExactly(
            "The host is lost: it may still accept writes.",
            "One instance alone can confirm a failure.");
  }

  private static List<String> open(List<String> warnings, List<String> untested, Instant backup) {
    GroupStatus group = new GroupStatus(NOW, true, "", warnings, 1, 15, List.of(), true);
    InstallationFacts facts =
        new InstallationFacts(
            group, 3, true, "verify-full", true, true, List.of(CHANNEL), untested, NOW, backup);
    return ChecklistRules.ofInstallation(facts, NOW).stream()
        .filter(it -> !it.done())
        .map(ChecklistItem::id)
        .toList();
  }

  private static ClusterFacts cluster(boolean automatic, int instances) {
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
            List.of(),
            verdict,
            null,
            List.of(),
            List.of(host),
            null,
            List.of(),
            null);
    return new ClusterFacts(readiness, instances, true, null, true, NOW);
  }
}
