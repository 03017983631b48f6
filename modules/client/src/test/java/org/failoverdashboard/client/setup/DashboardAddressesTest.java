package org.failoverdashboard.client.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DashboardAddressesTest {
  @Test
  void addsOnlyAddressesOutsideTheRanges() {
    assertThat(DashboardAddresses.merge(List.of("10.0.0.0/24"), List.of("10.0.0.9", "10.0.1.9")))
        .containsExactly("10.0.0.0/24", "10.0.1.9");
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.9, 1, false, false",
    "10.0.0.9, 3, false, true",
    "10.0.0.9, 1, true, true",
    "10.0.0.0/24, 3, true, false"
  })
  void asksForARangeWithSeveralInstancesOrAContainer(
      String address, int instances, boolean inContainer, boolean asks) {
    assertThat(DashboardAddresses.findGap(List.of(address), instances, inContainer).isPresent())
        .isEqualTo(asks);
  }

  @Test
  void acceptsOnlyAddressesAndRanges() {
    assertThat(List.of("10.0.0.9", "fd00::/64")).allMatch(DashboardAddresses::isValid);
    assertThat(List.of("", "all", "10.0.0.0/33", "10.0.0.0/", "10.0.0.0/8 trust"))
        .noneMatch(DashboardAddresses::isValid);
  }
}
