package org.failoverdashboard.failover.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.failover.api.RegionComponents.ObserverThere;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RegionComponentsTest {
  private static final String HERE = "eu-west-1";

  @Test
  void listsComponentsInRegion() {
    RegionComponents parts =
        RegionComponents.of(
            HERE,
            List.of(
                observer("fra-1", HERE, 0),
                observer("fra-2", HERE, 30),
                observer("iad-1", "us-east-1", 1),
                observer("nowhere", null, 1)),
            Optional.of(HERE),
            Optional.of("us-east-1"));

    assertThat(parts)
        .isEqualTo(
            new RegionComponents(List.of(new ObserverThere("fra-1", true)), 1, 1, true, false));
  }

  @Test
  void omitsComponentsWithoutConfiguredRegion() {
    RegionComponents parts =
        RegionComponents.of(
            HERE, List.of(observer("a", null, 0)), Optional.empty(), Optional.empty());

    assertThat(parts).isEqualTo(new RegionComponents(List.of(), 0, 1, false, false));
  }

  private static RunningInstance observer(String name, @Nullable String region, int silentSeconds) {
    return new RunningInstance(
        name,
        new UUID(0, name.hashCode()),
        false,
        Instant.EPOCH,
        Duration.ofSeconds(silentSeconds),
        name.equals("fra-1"),
        region,
        false,
        null);
  }
}
