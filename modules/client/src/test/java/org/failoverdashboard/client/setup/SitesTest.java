package org.failoverdashboard.client.setup;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.client.setup.SetupOptions.Durability;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SitesTest {
  @ParameterizedTest
  @CsvSource({
    "dc1 dc1 dc2, true",
    "dc1 dc1 dc2 dc2, true",
    "rack1 rack2 dc2, true",
    "dc1 dc1 dc2 dc3:never, true",
    "dc1 dc1 dc2:never, false",
    "dc1 dc1:never dc2, false",
    "dc1 dc1:manual dc2, false",
    "dc1 dc2 dc2, false",
    "dc1 dc2 dc3, false",
    "rack1 rack1 rack2, false"
  })
  void recognizesTwoDataCenters(String nodes, boolean expected) {
    assertThat(TestSites.of(nodes).isTwoDataCenters()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          dc1 dc1 dc2     | NODE   | stays in dc1, and promotes db2
          dc1 dc1 dc2 dc2 | NODE   | until you approve a failover to db3 or db4
          dc1 dc1 dc2     | NODE   | db3 has no standby
          dc1 dc2         | NODE   | No failover is automatic
          dc1 dc1         | NODE   | in another site will need approval
          dc1 dc1 dc2     | NODE   | the loss of dc1 can lose the latest ones
          rack1 rack2 dc2 | REGION | the loss of dc1 can lose the latest ones
          dc1 dc1 dc2     | REGION | Those commits survive the loss of dc1
          rack1 rack2 dc2 | DOMAIN | Those commits survive the loss of dc1
          dc1 dc1 dc2     | BOUNDED | the loss of dc1 loses at most max_loss_bytes
          dc1 dc1 dc2     | ASYNC  | any failover can lose the latest ones
          dc1 dc1 dc2     | KEEP   | Your synchronous_standby_names decides
          """)
  void statesTheConsequencesOfApproval(String nodes, Durability goal, String consequence) {
    assertThat(TestSites.of(nodes).describeApproval(goal)).anyMatch(it -> it.contains(consequence));
  }

  @ParameterizedTest
  @CsvSource({
    "rack1 rack2 dc2, The loss of dc1 loses at most 4.0 MB",
    "dc1 dc2, the loss of the primary alone can lose up to 4.0 MB",
    "dc1 dc1:never dc2, dc1 has no standby"
  })
  void statesTheConsequencesOfALossLimit(String nodes, String consequence) {
    assertThat(TestSites.of(nodes).describeLossLimit(4 << 20))
        .anyMatch(it -> it.contains(consequence));
  }
}
