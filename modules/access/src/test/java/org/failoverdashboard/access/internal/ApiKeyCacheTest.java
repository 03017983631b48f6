package org.failoverdashboard.access.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.domain.ApiKeySecret;
import org.failoverdashboard.fixtures.ManualTime;
import org.junit.jupiter.api.Test;

class ApiKeyCacheTest {
  private final ManualTime time = new ManualTime();
  private final Instant start = time.now();
  private final ApiKeySecret secret = ApiKeySecret.random(new SecureRandom());
  private final ApiKeyEntity storedKey =
      new ApiKeyEntity(
          new UUID(0, 7),
          "deploy",
          secret,
          List.of(new RoleGrant(Role.OPERATOR, "orders")),
          start,
          "admin",
          start.plus(Duration.ofDays(1)));
  private final ApiKeyCache keyCache = new ApiKeyCache(time);

  @Test
  void secretAuthenticatesUntilKeyExpires() {
    keyCache.replaceAll(List.of(storedKey.toAccount()));

    assertThat(keyCache.authenticate(secret.text()))
        .map(Identity::principal)
        .contains("key:deploy");
    assertThat(keyCache.authenticate(secret.text()).orElseThrow().actor().kind()).isEqualTo("key");
    assertThat(keyCache.drainUsageTimes()).containsEntry(new UUID(0, 7), start);
    assertThat(keyCache.drainUsageTimes()).isEmpty();

    Identity identity = keyCache.authenticate(secret.text()).orElseThrow();
    time.pass(Duration.ofDays(1).minusMillis(1));
    assertThat(keyCache.revalidate(identity)).isPresent();

    time.pass(Duration.ofMillis(1));
    assertThat(keyCache.authenticate(secret.text())).isEmpty();
    assertThat(keyCache.revalidate(identity)).isEmpty();
  }

  @Test
  void rejectsDifferentSecretWithSamePrefix() {
    keyCache.replaceAll(List.of(storedKey.toAccount()));
    String other = ApiKeySecret.random(new SecureRandom()).text();
    String forgedSecret = secret.prefix() + other.substring(other.indexOf('.'));

    assertThat(keyCache.authenticate(forgedSecret)).isEmpty();
    assertThat(keyCache.authenticate(other)).isEmpty();
    assertThat(keyCache.authenticate(secret.prefix())).isEmpty();
    assertThat(keyCache.authenticate("")).isEmpty();
  }

  @Test
  void oldSecretStaysValidDuringRotationOverlap() {
    ApiKeySecret second = ApiKeySecret.random(new SecureRandom());
    storedKey.rotate(second, start.plus(Duration.ofHours(1)));
    keyCache.replaceAll(List.of(storedKey.toAccount()));

    assertThat(keyCache.authenticate(secret.text())).isPresent();
    assertThat(keyCache.authenticate(second.text())).isPresent();
    Identity oldSecretIdentity = keyCache.authenticate(secret.text()).orElseThrow();
    Identity newSecretIdentity = keyCache.authenticate(second.text()).orElseThrow();
    assertThat(keyCache.revalidate(oldSecretIdentity)).isPresent();

    time.pass(Duration.ofHours(1));
    assertThat(keyCache.authenticate(secret.text())).isEmpty();
    assertThat(keyCache.authenticate(second.text())).isPresent();
    assertThat(keyCache.revalidate(oldSecretIdentity)).isEmpty();
    assertThat(keyCache.revalidate(newSecretIdentity)).isPresent();
  }

  @Test
  void revokedKeyIsRemoved() {
    keyCache.replaceAll(List.of(storedKey.toAccount()));
    Identity identity = keyCache.authenticate(secret.text()).orElseThrow();
    keyCache.replaceAll(List.of());

    assertThat(keyCache.authenticate(secret.text())).isEmpty();
    assertThat(keyCache.revalidate(identity)).isEmpty();
    assertThat(keyCache.all()).isEmpty();
  }

  @Test
  void secretIsNeitherStoredNorPrinted() {
    assertThat(storedKey.toAccount().toString()).doesNotContain(secret.text());
    assertThat(secret.toString()).isEqualTo(secret.prefix());
  }
}
