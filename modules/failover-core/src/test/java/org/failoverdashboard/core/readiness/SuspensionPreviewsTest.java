package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.ResumePreview;
import org.junit.jupiter.api.Test;

class SuspensionPreviewsTest {
  @Test
  void previewNamesFailoverThatResumingWouldStart() {
    ResumePreview preview = resume(TestCluster.deadPrimary());

    assertThat(preview.failsOver()).isTrue();
    assertThat(preview.summary()).contains("starts a failover", "beta is the promotion candidate");
  }

  @Test
  void predictsNoFailoverThatThePolicyForbids() {
    assertThat(resume(TestCluster.deadPrimary("")).failsOver()).isFalse();
  }

  @Test
  void digestChangesWithAFailoverAndItsRiskButNotWithWrites() {
    TestCluster busy = TestCluster.healthy().writes("alpha", 9_000).streams("beta", 8_000);

    assertThat(resume(busy).previewDigest())
        .isEqualTo(resume(TestCluster.healthy()).previewDigest());
    assertThat(
            Stream.of(
                    TestCluster.healthy(),
                    TestCluster.deadPrimary(),
                    TestCluster.deadPrimary("").maxLossBytes(Long.MAX_VALUE))
                .map(it -> resume(it).previewDigest()))
        .doesNotHaveDuplicates();
  }

  @Test
  void endOfMaintenanceStartsAFailoverOnlyIfNothingElseBlocksIt() {
    assertThat(endMaintenance(TestCluster.deadPrimary()).failsOver()).isTrue();
    assertThat(endMaintenance(TestCluster.deadPrimary().paused()).failsOver()).isFalse();
    assertThat(endMaintenance(TestCluster.healthy()).summary())
        .contains("of alpha starts no failover");
  }

  @Test
  void startOfMaintenanceReportsThatTheNodeHasBecomeThePrimary() {
    TestCluster cluster = TestCluster.healthy();
    ResumePreview before =
        SuspensionPreviews.startMaintenance(cluster.cluster(), cluster.node("beta"));
    ResumePreview after =
        SuspensionPreviews.startMaintenance(
            cluster.withPrimary("beta").cluster(), cluster.node("beta"));

    assertThat(after.summary()).contains("beta is the primary");
    assertThat(after.previewDigest()).isNotEqualTo(before.previewDigest());
  }

  private static ResumePreview resume(TestCluster cluster) {
    TestCluster paused = cluster.paused();
    return SuspensionPreviews.resume(paused.cluster(), paused.snapshot(), Readiness.NO_FINDINGS);
  }

  private static ResumePreview endMaintenance(TestCluster cluster) {
    TestCluster held = cluster.maintenance("alpha");
    return SuspensionPreviews.endMaintenance(
        held.cluster(), held.node("alpha"), held.snapshot(), Readiness.NO_FINDINGS);
  }
}
