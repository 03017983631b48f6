package org.failoverdashboard.access.internal.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.failoverdashboard.access.api.TokenSigningKey;
import org.failoverdashboard.access.api.TokenSigningKeys;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.fixtures.ManualTime;
import org.junit.jupiter.api.Test;

class SharedSigningKeysTest {
  private static final Duration ONE_DAY = Duration.ofDays(1);

  private final ManualTime time = new ManualTime();
  private final Rows rows = new Rows();
  private final AtomicLong ids = new AtomicLong();
  private final SharedSigningKeys firstInstance = createInstance("secret");
  private final SharedSigningKeys secondInstance = createInstance("secret");

  @Test
  void allInstancesSignWithTheSameKey() {
    firstInstance.refresh();
    secondInstance.refresh();

    assertThat(rows.storedKeys).hasSize(1);
    assertThat(secondInstance.signer().id()).isEqualTo(firstInstance.signer().id());
    assertThat(secondInstance.accepted(firstInstance.signer().id().toString())).isPresent();
  }

  @Test
  void nextSigningKeyIsSharedBeforeFirstUse() {
    firstInstance.refresh();
    TokenSigningKey first = firstInstance.signer();
    time.pass(ONE_DAY.minus(Duration.ofMinutes(5)));
    firstInstance.refresh();
    secondInstance.refresh();

    assertThat(firstInstance.signer().id()).isEqualTo(first.id());
    assertThat(secondInstance.accepted()).hasSize(2);
    time.pass(Duration.ofMinutes(5));
    assertThat(firstInstance.signer().id()).isNotEqualTo(first.id());
    assertThat(secondInstance.accepted(firstInstance.signer().id().toString())).isPresent();
  }

  @Test
  void previousKeyIsAcceptedUntilItsLastTokenExpires() {
    firstInstance.refresh();
    String first = firstInstance.signer().id().toString();
    time.pass(ONE_DAY.minus(Duration.ofMinutes(5)));
    firstInstance.refresh();
    time.pass(Duration.ofMinutes(5).plus(TokenSigningKeys.TOKEN_LIFETIME));
    firstInstance.refresh();
    assertThat(firstInstance.accepted(first)).isPresent();

    time.pass(TokenSigningKeys.CLOCK_SKEW.plus(Duration.ofMinutes(1)));
    assertThat(firstInstance.accepted(first)).isEmpty();
    firstInstance.refresh();

    assertThat(rows.storedKeys).hasSize(1);
  }

  @Test
  void signsWithLocalKeyWhileSharedKeysAreUnreadable() {
    rows.databaseDown = true;
    firstInstance.refresh();
    TokenSigningKey localKey = firstInstance.signer();
    assertThat(firstInstance.accepted(localKey.id().toString())).isPresent();
    assertThat(secondInstance.accepted(localKey.id().toString())).isEmpty();

    rows.databaseDown = false;
    firstInstance.refresh();

    assertThat(firstInstance.signer().id()).isNotEqualTo(localKey.id());
    assertThat(firstInstance.accepted(localKey.id().toString())).isPresent();
    time.pass(TokenSigningKeys.TOKEN_LIFETIME.plus(TokenSigningKeys.CLOCK_SKEW));
    assertThat(firstInstance.accepted(localKey.id().toString())).isEmpty();
  }

  @Test
  void keepsCachedKeysWhileControlDatabaseIsDown() {
    firstInstance.refresh();
    TokenSigningKey signingKey = firstInstance.signer();
    rows.databaseDown = true;
    time.pass(ONE_DAY.multipliedBy(3));
    firstInstance.refresh();

    assertThat(firstInstance.signer().id()).isEqualTo(signingKey.id());
    assertThat(firstInstance.accepted()).hasSize(1);
  }

  @Test
  void ignoresKeyEncryptedWithDifferentSecret() {
    SharedSigningKeys otherSecretInstance = createInstance("another secret");
    otherSecretInstance.refresh();
    firstInstance.refresh();

    assertThat(firstInstance.accepted(otherSecretInstance.signer().id().toString())).isEmpty();
    assertThat(rows.storedKeys).hasSize(2);
    firstInstance.refresh();
    assertThat(rows.storedKeys).hasSize(2);
  }

  @Test
  void keyPairIsStoredEncryptedAndNeverPrinted() {
    firstInstance.refresh();

    assertThat(new String(rows.storedKeys.getFirst().encryptedKey(), StandardCharsets.UTF_8))
        .startsWith("secret");
    assertThat(firstInstance.signer().toString()).doesNotContain("PrivateKey");
  }

  private SharedSigningKeys createInstance(String secret) {
    return new SharedSigningKeys(
        Optional.of(secret),
        rows,
        new SigningKeyCipher(new Prefixed(secret)),
        () -> new UUID(0, ids.incrementAndGet()),
        time);
  }

  /** Opens only what begins with its secret: enough to see who can open what. */
  private record Prefixed(String secret) implements SecretCipher {
    @Override
    public byte[] encrypt(UUID context, String text) {
      return (secret + context + text).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String decrypt(UUID context, byte[] ciphertext) {
      String text = new String(ciphertext, StandardCharsets.UTF_8);
      if (!text.startsWith(secret + context)) {
        throw new MissingSecretException("sealed by another");
      }
      return text.substring((secret + context).length());
    }
  }

  /** The table. */
  private static final class Rows implements SharedSigningKeys.Store {
    private final List<SigningKeyEntity> storedKeys = new ArrayList<>();
    private boolean databaseDown;

    @Override
    public List<SigningKeyEntity> all() {
      if (databaseDown) {
        throw new IllegalStateException("away");
      }
      return List.copyOf(storedKeys);
    }

    @Override
    public void add(Function<List<SigningKeyEntity>, Optional<SigningKeyEntity>> nextKeyFactory) {
      nextKeyFactory.apply(all()).ifPresent(storedKeys::add);
    }

    @Override
    public void remove(Set<UUID> ids) {
      storedKeys.removeIf(row -> ids.contains(row.id()));
    }
  }
}
