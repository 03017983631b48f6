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
  private final Instant begin = time.now();
  private final ApiKeySecret secret = ApiKeySecret.random(new SecureRandom());
  private final ApiKeyEntity stored =
      new ApiKeyEntity(
          new UUID(0, 7),
          "deploy",
          secret,
          List.of(new RoleGrant(Role.OPERATOR, "orders")),
          begin,
          "admin",
          begin.plus(Duration.ofDays(1)));
  private final ApiKeyCache ring = new ApiKeyCache(time);

  @Test
  void aSecretIsItsKeysUntilItExpires() {
    ring.replaceAll(List.of(stored.toAccount()));

    assertThat(ring.authenticate(secret.text())).map(Identity::principal).contains("key:deploy");
    assertThat(ring.authenticate(secret.text()).orElseThrow().actor().kind()).isEqualTo("key");
    assertThat(ring.takeUsed()).containsEntry(new UUID(0, 7), begin);
    assertThat(ring.takeUsed()).isEmpty();

    Identity shown = ring.authenticate(secret.text()).orElseThrow();
    time.pass(Duration.ofDays(1).minusMillis(1));
    assertThat(ring.revalidate(shown)).isPresent();

    time.pass(Duration.ofMillis(1));
    assertThat(ring.authenticate(secret.text())).isEmpty();
    assertThat(ring.revalidate(shown)).isEmpty();
  }

  @Test
  void anotherSecretWithTheSameBeginningIsNobodys() {
    ring.replaceAll(List.of(stored.toAccount()));
    String other = ApiKeySecret.random(new SecureRandom()).text();
    String forged = secret.prefix() + other.substring(other.indexOf('.'));

    assertThat(ring.authenticate(forged)).isEmpty();
    assertThat(ring.authenticate(other)).isEmpty();
    assertThat(ring.authenticate(secret.prefix())).isEmpty();
    assertThat(ring.authenticate("")).isEmpty();
  }

  @Test
  void afterARotationTheOldSecretCountsAWhile() {
    ApiKeySecret second = ApiKeySecret.random(new SecureRandom());
    stored.rotate(second, begin.plus(Duration.ofHours(1)));
    ring.replaceAll(List.of(stored.toAccount()));

    assertThat(ring.authenticate(secret.text())).isPresent();
    assertThat(ring.authenticate(second.text())).isPresent();
    Identity byOld = ring.authenticate(secret.text()).orElseThrow();
    Identity byNew = ring.authenticate(second.text()).orElseThrow();
    assertThat(ring.revalidate(byOld)).isPresent();

    time.pass(Duration.ofHours(1));
    assertThat(ring.authenticate(secret.text())).isEmpty();
    assertThat(ring.authenticate(second.text())).isPresent();
    assertThat(ring.revalidate(byOld)).isEmpty();
    assertThat(ring.revalidate(byNew)).isPresent();
  }

  @Test
  void whatWasRevokedIsGone() {
    ring.replaceAll(List.of(stored.toAccount()));
    Identity shown = ring.authenticate(secret.text()).orElseThrow();
    ring.replaceAll(List.of());

    assertThat(ring.authenticate(secret.text())).isEmpty();
    assertThat(ring.revalidate(shown)).isEmpty();
    assertThat(ring.all()).isEmpty();
  }

  @Test
  void neitherTheStoredNorThePrintedHoldsTheSecret() {
    assertThat(stored.toAccount().toString()).doesNotContain(secret.text());
    assertThat(secret.toString()).isEqualTo(secret.prefix());
  }
}
