package org.failoverdashboard.core.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.core.TestCluster;
import org.junit.jupiter.api.Test;

class ResumePreviewTest {
  @Test
  void namesTheFailoverThatResumingWouldStart() {
    ResumePreview preview =
        ResumePreview.of(TestCluster.dead().paused().snapshot(), Readiness.CLEAR);

    assertThat(preview.failsOver()).isTrue();
    assertThat(preview.summary()).contains("starts a failover", "beta is the promotion candidate");
  }

  @Test
  void predictsNoFailoverThatThePolicyForbids() {
    assertThat(
            ResumePreview.of(TestCluster.dead("").paused().snapshot(), Readiness.CLEAR).failsOver())
        .isFalse();
  }
}
