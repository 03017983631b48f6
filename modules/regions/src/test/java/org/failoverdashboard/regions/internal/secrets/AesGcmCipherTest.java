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
  private static final UUID OTHER_NODE = new UUID(1, 2);

  private final AesGcmCipher cipher = AesGcmCipher.fromBase64(key((byte) 1), new SecureRandom());

  private static String key(byte fillByte) {
    byte[] bytes = new byte[32];
    java.util.Arrays.fill(bytes, fillByte);
    return Base64.getEncoder().encodeToString(bytes);
  }

  @Test
  void decryptsPasswordEncryptedForSameNode() {
    assertThat(cipher.decrypt(NODE, cipher.encrypt(NODE, "pässword"))).isEqualTo("pässword");
  }

  @Test
  void samePasswordEncryptsDifferentlyEachTime() {
    assertThat(cipher.encrypt(NODE, "p")).isNotEqualTo(cipher.encrypt(NODE, "p"));
  }

  @Test
  void rejectsOtherNodeOtherKeyAndTamperedData() {
    byte[] encrypted = cipher.encrypt(NODE, "p");
    AesGcmCipher otherCipher = AesGcmCipher.fromBase64(key((byte) 2), new SecureRandom());
    byte[] tampered = encrypted.clone();
    tampered[tampered.length - 1] ^= 1;
    assertThatThrownBy(() -> cipher.decrypt(OTHER_NODE, encrypted))
        .isInstanceOf(MissingSecretException.class);
    assertThatThrownBy(() -> otherCipher.decrypt(NODE, encrypted))
        .isInstanceOf(MissingSecretException.class)
        .hasMessageContaining("FAILOVER_SECRET_KEY");
    assertThatThrownBy(() -> cipher.decrypt(NODE, tampered))
        .isInstanceOf(MissingSecretException.class);
    assertThatThrownBy(() -> cipher.decrypt(NODE, "short".getBytes(StandardCharsets.UTF_8)))
        .isInstanceOf(MissingSecretException.class);
  }

  @Test
  void invalidKeyErrorExplainsHowToGenerateOne() {
    assertThatThrownBy(() -> AesGcmCipher.fromBase64("c2hvcnQ=", new SecureRandom()))
        .isInstanceOf(MissingSecretException.class)
        .hasMessageContaining("openssl rand -base64 32");
  }
}
