package org.failoverdashboard.monitoring.domain.links;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.ServerStates;
import org.junit.jupiter.api.Test;

class CommitSamplerTest {
  @Test
  void gatedCommitsHaveTheirOwnNormalAndNeedOneStandby() {
    ObservationScenario scenario = ObservationScenario.healthy("main", "local", "far");
    String setting = new GatedList("local", List.of("far"), 1_000).setting();
    scenario.responds("main", ServerStates.synchronousPrimary("0/1000", setting));
    CommitSampler sampler = new CommitSampler();

    sampler.closeInterval(
        scenario.observations(), new HashMap<>(), new InstancePauses(), false, scenario.nowNanos());

    assertThat(sampler.key()).isEqualTo("commits main:5432 gate");
    assertThat(CommitSampler.requiredStandbys(scenario.observations("main"))).isOne();
  }
}
