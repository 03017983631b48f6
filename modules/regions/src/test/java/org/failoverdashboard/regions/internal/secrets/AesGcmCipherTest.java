package org.failoverdashboard.regions.internal.secrets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.UUID;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.junit.jupiter.api.Test;

class AesGcmCipherTest {
  private static final UUID NODE = new UUID(1, 1);
  private static final UUID OTHER = new UUID(1, 2);

  private final AesGcmCipher box = AesGcmCipher.of(key((byte) 1), new SecureRandom());

  private static String key(byte filling) {
    byte[] bytes = new byte[32];
    java.util.Arrays.fill(bytes, filling);
    return Base64.getEncoder().encodeToString(bytes);
  }

  @Test
  void whatIsSealedOpensForTheSameNode() {
    assertThat(box.decrypt(NODE, box.encrypt(NODE, "pässword"))).isEqualTo("pässword");
  }

  @Test
  void theSamePasswordIsNeverSealedTheSameWayTwice() {
    assertThat(box.encrypt(NODE, "p")).isNotEqualTo(box.encrypt(NODE, "p"));
  }

  @Test
  void itDoesNotOpenForAnotherNodeOrWithAnotherKeyOrChanged() {
    byte[] sealed = box.encrypt(NODE, "p");
    AesGcmCipher otherKey = AesGcmCipher.of(key((byte) 2), new SecureRandom());
    byte[] changed = sealed.clone();
    changed[changed.length - 1] ^= 1;
    assertThatThrownBy(() -> box.decrypt(OTHER, sealed)).isInstanceOf(MissingSecretException.class);
    assertThatThrownBy(() -> otherKey.decrypt(NODE, sealed))
        .isInstanceOf(MissingSecretException.class)
        .hasMessageContaining("FAILOVER_SECRET_KEY");
    assertThatThrownBy(() -> box.decrypt(NODE, changed)).isInstanceOf(MissingSecretException.class);
    assertThatThrownBy(() -> box.decrypt(NODE, "short".getBytes(StandardCharsets.UTF_8)))
        .isInstanceOf(MissingSecretException.class);
  }

  @Test
  void aKeyThatIsNoneIsSaidWithHowToMakeOne() {
    assertThatThrownBy(() -> AesGcmCipher.of("c2hvcnQ=", new SecureRandom()))
        .isInstanceOf(MissingSecretException.class)
        .hasMessageContaining("openssl rand -base64 32");
  }
}
