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
  void onlyActiveAuthorizedUsersMaySwitchOver() {
    List<User> users =
        List.of(
            user("ann", "operator:orders", false),
            user("bob", "viewer", false),
            user("eve", "admin", true));

    assertThat(canSwitchOver(Actor.user("ann"), "orders", users)).isTrue();
    assertThat(canSwitchOver(Actor.user("ann"), "billing", users)).isFalse();
    assertThat(canSwitchOver(Actor.user("bob"), "orders", users)).isFalse();
    assertThat(canSwitchOver(Actor.user("eve"), "orders", users)).as("disabled").isFalse();
    assertThat(canSwitchOver(Actor.user("tom"), "orders", users)).as("gone").isFalse();
  }

  @Test
  void apiKeyIsAuthorizedUntilExpiryButSameNamedUserIsNot() {
    assertThat(canSwitchOver(new Actor("key", "deploy"), "orders", List.of())).isTrue();
    assertThat(canSwitchOver(new Actor("key", "old"), "orders", List.of())).isFalse();
    assertThat(canSwitchOver(Actor.user("deploy"), "orders", List.of())).isFalse();
  }

  private static boolean canSwitchOver(Actor actor, String cluster, List<User> users) {
    List<ApiKey> keys = List.of(key("deploy", NOON.plusSeconds(1)), key("old", NOON));
    return PermissionHolders.canOperate(actor, cluster, users, keys, NOON);
  }

  private static User user(String name, String grant, boolean disabled) {
    return new User(name, List.of(grant), false, disabled, false, null, null, null, null, 0);
  }

  private static ApiKey key(String name, Instant expiresAt) {
    return new ApiKey(
        new UUID(0, 1), name, "fdk_", List.of("operator"), Instant.EPOCH, "ann", expiresAt, null);
  }
}
