package org.failoverdashboard.core.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.readiness.VerdictRules;
import org.junit.jupiter.api.Test;

class ResumePreviewTest {
  @Test
  void previewNamesFailoverThatResumingWouldStart() {
    ResumePreview preview =
        VerdictRules.previewResume(
            TestCluster.deadPrimary().paused().snapshot(), Readiness.NO_FINDINGS);

    assertThat(preview.failsOver()).isTrue();
    assertThat(preview.summary()).contains("starts a failover", "beta is the promotion candidate");
  }

  @Test
  void predictsNoFailoverThatThePolicyForbids() {
    assertThat(
            VerdictRules.previewResume(
                    TestCluster.deadPrimary("").paused().snapshot(), Readiness.NO_FINDINGS)
                .failsOver())
        .isFalse();
  }
}
