package org.failoverdashboard.failover.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.UUID;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RegionLossTest {
  private static final String WAITS = "commits would wait for 2 synchronous standbys and have 1";

  @Test
  void blockedWritesNeedOperatorEvenIfPrimarySurvives() {
    assertThat(
            RegionLoss.of(
                "eu",
                List.of(
                    explanation("replaced", true, Outcome.FAIL_OVER, null),
                    explanation("replaced-and-waiting", true, Outcome.FAIL_OVER, WAITS),
                    explanation("refused", true, Outcome.REFUSE, null),
                    explanation("managed", true, Outcome.REFUSE, null, "managed-elsewhere"),
                    explanation("degraded", false, Outcome.WATCH, null),
                    explanation("alone", false, Outcome.WATCH, WAITS))))
        .isEqualTo(new RegionLoss("eu", 4, 2, List.of("alone", "refused", "replaced-and-waiting")));
  }

  private static Explanation explanation(
      String name,
      boolean losesPrimary,
      Outcome outcome,
      @Nullable String waits,
      String... guards) {
    List<Veto> vetoes = List.of(guards).stream().map(guard -> new Veto(guard, "", "")).toList();
    return new Explanation(
        new Cluster(
            new ClusterId(new UUID(0, 1)), name, Policy.DEFAULT, List.of(), 1, null, false, 1),
        losesPrimary,
        new Decision("rule", outcome, "", null, List.of(), null, vetoes, List.of(), List.of()),
        null,
        waits);
  }
}
