package org.failoverdashboard.monitoring.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.internal.redis.ViewWriteQueue.ViewChangeFilter;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Test;

class ViewChangeFilterTest {
  private static final ClusterId ID = new ClusterId(new UUID(1, 1));

  private final ViewChangeFilter viewChangeFilter = new ViewChangeFilter();

  @Test
  void detectsFirstViewAndChangedDiagnosisOrTerm() {
    assertThat(viewChangeFilter.hasChanged(view(1, Diagnosis.Kind.HEALTHY, "one"))).isTrue();
    assertThat(viewChangeFilter.hasChanged(view(1, Diagnosis.Kind.DEGRADED, "one"))).isTrue();
    assertThat(viewChangeFilter.hasChanged(view(2, Diagnosis.Kind.DEGRADED, "one"))).isTrue();
  }

  @Test
  void changedEvidenceAloneIsNotViewChange() {
    viewChangeFilter.hasChanged(view(1, Diagnosis.Kind.HEALTHY, "one"));

    assertThat(viewChangeFilter.hasChanged(view(1, Diagnosis.Kind.HEALTHY, "another"))).isFalse();
  }

  private static ClusterView view(long term, Diagnosis.Kind kind, String evidence) {
    return new ClusterView(
        ID,
        "orders",
        term,
        null,
        new Diagnosis(kind, null, evidence),
        false,
        List.of(),
        List.of(),
        Instant.EPOCH);
  }
}
