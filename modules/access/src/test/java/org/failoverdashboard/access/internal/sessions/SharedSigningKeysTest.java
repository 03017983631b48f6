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
  private static final Duration A_DAY = Duration.ofDays(1);

  private final ManualTime time = new ManualTime();
  private final Rows rows = new Rows();
  private final AtomicLong ids = new AtomicLong();
  private final SharedSigningKeys one = instance("secret");
  private final SharedSigningKeys two = instance("secret");

  @Test
  void allInstancesSignWithTheSameKey() {
    one.refresh();
    two.refresh();

    assertThat(rows.stored).hasSize(1);
    assertThat(two.signer().id()).isEqualTo(one.signer().id());
    assertThat(two.accepted(one.signer().id().toString())).isPresent();
  }

  @Test
  void theNextKeyIsKnownEverywhereBeforeItSigns() {
    one.refresh();
    TokenSigningKey first = one.signer();
    time.pass(A_DAY.minus(Duration.ofMinutes(5)));
    one.refresh();
    two.refresh();

    assertThat(one.signer().id()).isEqualTo(first.id());
    assertThat(two.accepted()).hasSize(2);
    time.pass(Duration.ofMinutes(5));
    assertThat(one.signer().id()).isNotEqualTo(first.id());
    assertThat(two.accepted(one.signer().id().toString())).isPresent();
  }

  @Test
  void theKeyBeforeCountsUntilItsLastTokenHasEnded() {
    one.refresh();
    String first = one.signer().id().toString();
    time.pass(A_DAY.minus(Duration.ofMinutes(5)));
    one.refresh();
    time.pass(Duration.ofMinutes(5).plus(TokenSigningKeys.TOKEN_LIFE));
    one.refresh();
    assertThat(one.accepted(first)).isPresent();

    time.pass(TokenSigningKeys.CLOCK_SKEW.plus(Duration.ofMinutes(1)));
    assertThat(one.accepted(first)).isEmpty();
    one.refresh();

    assertThat(rows.stored).hasSize(1);
  }

  @Test
  void whileNoneCanBeReadAnInstanceSignsWithAKeyOfItsOwn() {
    rows.away = true;
    one.refresh();
    TokenSigningKey own = one.signer();
    assertThat(one.accepted(own.id().toString())).isPresent();
    assertThat(two.accepted(own.id().toString())).isEmpty();

    rows.away = false;
    one.refresh();

    assertThat(one.signer().id()).isNotEqualTo(own.id());
    assertThat(one.accepted(own.id().toString())).isPresent();
    time.pass(TokenSigningKeys.TOKEN_LIFE.plus(TokenSigningKeys.CLOCK_SKEW));
    assertThat(one.accepted(own.id().toString())).isEmpty();
  }

  @Test
  void whatWasKnownGoesOnWhileTheControlDatabaseIsAway() {
    one.refresh();
    TokenSigningKey signer = one.signer();
    rows.away = true;
    time.pass(A_DAY.multipliedBy(3));
    one.refresh();

    assertThat(one.signer().id()).isEqualTo(signer.id());
    assertThat(one.accepted()).hasSize(1);
  }

  @Test
  void aKeyOfAnotherSecretCountsForNothing() {
    SharedSigningKeys stranger = instance("another secret");
    stranger.refresh();
    one.refresh();

    assertThat(one.accepted(stranger.signer().id().toString())).isEmpty();
    assertThat(rows.stored).hasSize(2);
    one.refresh();
    assertThat(rows.stored).hasSize(2);
  }

  @Test
  void aPairIsStoredSealedAndNeverPrinted() {
    one.refresh();

    assertThat(new String(rows.stored.getFirst().sealed(), StandardCharsets.UTF_8))
        .startsWith("secret");
    assertThat(one.signer().toString()).doesNotContain("PrivateKey");
  }

  private SharedSigningKeys instance(String secret) {
    return new SharedSigningKeys(
        true,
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
    public String decrypt(UUID context, byte[] sealed) {
      String text = new String(sealed, StandardCharsets.UTF_8);
      if (!text.startsWith(secret + context)) {
        throw new MissingSecretException("sealed by another");
      }
      return text.substring((secret + context).length());
    }
  }

  /** The table. */
  private static final class Rows implements SharedSigningKeys.Store {
    private final List<SigningKeyEntity> stored = new ArrayList<>();
    private boolean away;

    @Override
    public List<SigningKeyEntity> all() {
      if (away) {
        throw new IllegalStateException("away");
      }
      return List.copyOf(stored);
    }

    @Override
    public void add(Function<List<SigningKeyEntity>, Optional<SigningKeyEntity>> another) {
      another.apply(all()).ifPresent(stored::add);
    }

    @Override
    public void remove(Set<UUID> gone) {
      stored.removeIf(row -> gone.contains(row.id()));
    }
  }
}
