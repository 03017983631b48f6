package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.access.api.ApiKey;
import org.failoverdashboard.access.api.User;
import org.failoverdashboard.common.events.Actor;
import org.junit.jupiter.api.Test;

class PermissionHoldersTest {
  private static final Instant NOON = Instant.parse("2026-05-04T12:00:00Z");

  @Test
  void onlyWhoIsThereAndHasTheRightStillMaySwitchAClusterOver() {
    List<User> people =
        List.of(
            person("ann", "operator:orders", false),
            person("bob", "viewer", false),
            person("eve", "admin", true));

    assertThat(may(Actor.person("ann"), "orders", people)).isTrue();
    assertThat(may(Actor.person("ann"), "billing", people)).isFalse();
    assertThat(may(Actor.person("bob"), "orders", people)).isFalse();
    assertThat(may(Actor.person("eve"), "orders", people)).as("disabled").isFalse();
    assertThat(may(Actor.person("tom"), "orders", people)).as("gone").isFalse();
  }

  @Test
  void aKeyMayUntilItExpiresAndNoPersonOfItsName() {
    assertThat(may(new Actor("key", "deploy"), "orders", List.of())).isTrue();
    assertThat(may(new Actor("key", "old"), "orders", List.of())).isFalse();
    assertThat(may(Actor.person("deploy"), "orders", List.of())).isFalse();
  }

  private static boolean may(Actor who, String cluster, List<User> people) {
    List<ApiKey> keys = List.of(key("deploy", NOON.plusSeconds(1)), key("old", NOON));
    return PermissionHolders.mayAct(who, cluster, people, keys, NOON);
  }

  private static User person(String name, String grant, boolean disabled) {
    return new User(name, List.of(grant), false, disabled, false, null, null, null, null);
  }

  private static ApiKey key(String name, Instant until) {
    return new ApiKey(
        new UUID(0, 1), name, "fdk_", List.of("operator"), Instant.EPOCH, "ann", until, null);
  }
}
